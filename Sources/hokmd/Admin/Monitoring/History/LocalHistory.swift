internal import Gossip
package import Link

/// What a node keeps in memory about its own past and that of its cluster.
package struct LocalHistory {
    package let formerRun: FormerRun?
    private(set) var live: LiveHistory
    private(set) var own = NodeHistory()
    package private(set) var activity = RecentActivity()
    private var meter = ActivityMeter()
    private var losses = RoomLossMeter()
    /// From the last active scaler, so that the seats do not jump while no scaler acts.
    private var seatsPerServer: Int?
    private var lastUptime = Duration.zero
    private var outages: OutageMeter
    /// Whether the cluster had players when it last served. A stop sends them away.
    private(set) var hasPlayers: Bool

    /// The time after which a node no longer waits for the first reports of the others.
    private static let reportsAwaited = Duration.seconds(10)

    init(continuing live: LiveHistory = LiveHistory(), after formerRun: FormerRun? = nil) {
        self.live = live
        self.formerRun = formerRun
        outages = OutageMeter(formerRun)
        hasPlayers = formerRun?.hadPlayers ?? false
    }

    /// Adds a sample. Called once a second.
    ///
    /// - Parameter seconds: the time in seconds since 1970.
    /// - Returns: an outage that this sample has found.
    mutating func record(
        _ snapshot: ClusterSnapshot, _ reports: ReportStore, uptime: Duration, at seconds: Int
    ) -> Outage? {
        defer { lastUptime = uptime }
        let summary = NodeSummary(
            snapshot.own, load: reports.load(of: snapshot.own.id), status: reports.own?.status)
        own.add(summary, uptime: uptime)
        let reading = ClusterReading(snapshot, reports)
        seatsPerServer = reading.scaling?.seatsPerServer ?? seatsPerServer
        var sample = reading.sample(seatsPerServer: seatsPerServer)
        sample.seconds = (uptime - lastUptime) / .seconds(1)
        // Includes members that are gone: their last report may not be counted yet.
        for member in snapshot.members {
            let isOwn = member.id == snapshot.own.id
            let figures =
                isOwn ? reports.own?.status.figures : reports.status(of: member.id)?.figures
            guard let figures else { continue }
            sample.activity += meter.increase(figures, of: member.id, at: uptime)
            // The report of a member that is gone would be accounted for again and again.
            guard member.status.isPresent, let load = reports.load(of: member.id) else { continue }
            losses.receive(figures, rooms: load.rooms, of: member.id, at: uptime)
        }
        for figures in reading.figures { losses.receive(figures.store, at: uptime) }
        let present = snapshot.seesMajority ? Set(snapshot.present.map(\.id)) : nil
        losses.settle(&sample.activity, present: present, at: uptime)
        let outage = findOutage(snapshot, reading, uptime: uptime, at: seconds)
        if let outage {
            sample.activity[.secondsDown] = min(outage.seconds, seconds % 86_400 + 1)
            sample.longestPauseSeconds = max(sample.longestPauseSeconds, outage.pauseSeconds)
        }
        activity.add(sample.activity, uptime: uptime, at: seconds)
        sample.activity[.secondsDown] = min(outage?.seconds ?? 0, 3_600)
        // A node that receives no reports leaves a gap, because zero would be wrong.
        if snapshot.view != nil, reading.load.capacity > 0 {
            live.add(sample, uptime: uptime)
        } else {
            live.count(sample, uptime: uptime)
        }
        return outage
    }

    private mutating func findOutage(
        _ snapshot: ClusterSnapshot, _ reading: ClusterReading, uptime: Duration, at now: Int
    ) -> Outage? {
        let canTell = snapshot.seesMajority && snapshot.own.state != .draining
        let serves = canTell ? snapshot.hasServers && snapshot.hasBalancer : nil
        if serves == true { hasPlayers = reading.load.players > 0 }
        func runs() -> [OutageMeter.Run]? {
            let runs = reading.statuses.compactMap { member, status in
                status.figures.map { figures in
                    let start = now - figures.uptimeSeconds
                    return OutageMeter.Run(
                        modes: member.modes, start: start,
                        formerEnd: figures.downSeconds.map { start - $0 })
                }
            }
            let isComplete = runs.count == snapshot.participants.count
            return isComplete || uptime > Self.reportsAwaited ? runs : nil
        }
        return outages.observe(
            serves: serves, runs: runs, uptime: Int(uptime.components.seconds), now: now)
    }

    /// The cluster's seats and today's counts, also while no scaler acts.
    package func overview(_ reading: ClusterReading) -> (seats: Int, today: ActivityCounts) {
        (reading.seats(perServer: seatsPerServer), reading.scaling?.today ?? activity.today)
    }
}

extension ClusterSnapshot {
    /// Whether a node takes players' connections.
    var hasBalancer: Bool {
        participants.contains { $0.modes.contains(.balancer) && $0.state != .joining }
    }
}
