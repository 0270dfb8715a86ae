internal import Core
internal import Logging

/// Logs the status of members, rejected packets, traffic, and why there is no cluster yet.
final class StatusLog {
    var rejections = RejectionLog()
    private var joinWarning: JoinLogTimer

    init(now: Instant) {
        joinWarning = JoinLogTimer(now: now)
    }

    func logStatus(of member: Member, was: MemberStatus?, driver: GossipDriver) {
        guard member.status != was else { return }
        var fields: Logger.Metadata = [
            "status": "\(member.status)", "node": "\(member.name)",
            "address": "\(member.address)", "incarnation": "\(member.incarnation.counter)",
        ]
        if let was { fields["was"] = "\(was)" }
        let accusers = driver.swim.table[member.id]?.suspicion?.accusers ?? []
        if let first = accusers.first { fields["by"] = "\(driver.name(of: first))" }
        driver.log.log(
            level: member.status == .failed ? .warning : .info, "member", metadata: fields)
    }

    func logRejections(now: Instant, driver: GossipDriver) {
        guard
            let fields = rejections.due(
                driver.swim.counters, driver.transport.refusedStreams, now: now)
        else { return }
        driver.log.warning("gossip refused", metadata: fields)
    }

    func warnIfWithoutCluster(now: Instant, driver: GossipDriver) {
        if let reason = driver.publisher.snapshot.loneReason, joinWarning.isDue(now: now) {
            driver.log.warning("seeds not joined", metadata: ["reason": "\(reason)"])
        }
        if let reason = driver.publisher.snapshot.noClusterReason(
            founders: driver.options.foundersCount),
            joinWarning.isDue(now: now)
        {
            driver.log.warning(
                "no cluster yet",
                metadata: [
                    "reason": "\(reason)",
                    "seeds": "\(driver.options.seeds.map(\.description).joined(separator: ","))",
                ])
        }
    }

    func logTraffic(driver: GossipDriver) {
        let counters = driver.swim.counters
        driver.log.debug(
            "gossip traffic",
            metadata: [
                "packets-sent": "\(counters[.packetsSent])",
                "bytes-sent": "\(counters[.packetBytesSent])",
                "packets-received": "\(counters[.packetsReceived])",
                "bytes-received": "\(counters[.packetBytesReceived])",
                "members": "\(driver.swim.table.presentCount)",
            ])
    }
}

/// Decides when to log that a node has not joined its cluster: first after 5 seconds, then once a
/// minute.
struct JoinLogTimer {
    private static let first = Duration.seconds(5)
    private static let interval = Duration.seconds(60)

    private var next: Instant

    init(now: Instant) {
        next = now.advanced(by: Self.first)
    }

    mutating func isDue(now: Instant) -> Bool {
        guard now >= next else { return false }
        next = now.advanced(by: Self.interval)
        return true
    }
}
