internal import Core
internal import Link

/// Counts the rooms that ended with their servers and that no other server has counted.
///
/// A server counts a lost room only if a copy or a connected player tells it of the room. After a
/// restart of all nodes, neither exists. So this meter compares the rooms in the last report of a
/// server that is gone with the rooms that other servers have taken over or given up since then.
struct RoomLossMeter: Equatable, Sendable {
    /// The rooms of one instance of a server, by its latest report.
    struct Holding: Equatable, Sendable {
        var node: NodeID
        var instance: UInt64
        var rooms: Int
        /// The rooms of other servers that this instance has taken over, restored or lost.
        var inherited: Int
        var reportedAt: Duration
        /// Negative in a restored holding.
        var uptimeSeconds = -1
        var goneSince: Duration?
    }

    private struct Amount: Equatable {
        var rooms: Int
        let at: Duration
    }

    private var current: [NodeID: Holding] = [:]
    /// Instances whose node has restarted.
    private var ended: [Holding] = []
    /// Inherited rooms that are not yet assigned to a server that is gone, oldest first.
    private var inherited: [Amount] = []
    /// Rooms that this meter has counted, and that a server may still count too.
    private var counted = Amount(rooms: 0, at: .zero)
    /// When a replica last reported rooms that wait to be restored.
    private var orphansSeenAt: Duration?

    /// How long other servers have to take the rooms over and to report that.
    private static let settleTime = Duration.seconds(10)
    /// How much the times of two reports can be off: they are sent once a second, and forwarded.
    private static let reportLag = Duration.seconds(3)
    /// Longer than a server waits for the newest copy of a room.
    private static let keptFor = Duration.seconds(660)

    /// All instances that still have to be accounted for, for a store that outlasts a restart.
    /// Those that are gone lack the rooms that other servers have inherited so far.
    var holdings: [Holding] {
        var meter = self
        return all.enumerated().map { index, holding in
            var holding = holding
            if index < ended.count || holding.goneSince != nil {
                holding.rooms = meter.missingRooms(of: holding)
            }
            return holding
        }
    }

    private var all: [Holding] { ended + current.values.sorted { $0.node < $1.node } }

    /// Continues with one of the `holdings` of an earlier process. They must come in their order.
    mutating func restore(_ holding: Holding) {
        if let earlier = current.updateValue(holding, forKey: holding.node) {
            ended.append(earlier)
        }
    }

    /// Handles the report of a server. Repeated and late reports are ignored.
    ///
    /// - Parameter now: the time since any fixed moment.
    mutating func receive(
        _ metrics: ReportedMetrics, rooms: Int, of node: NodeID, at now: Duration
    ) {
        let total =
            metrics.totals[.roomsTakenOver] + metrics.totals[.roomsRestored]
            + metrics.totals[.roomsLost]
        var before = 0
        if let last = current[node] {
            let isSame = metrics.instance == last.instance
            if isSame, metrics.uptimeSeconds <= last.uptimeSeconds { return }
            if metrics.instance < last.instance, last.uptimeSeconds >= 0 { return }
            // A node can adopt another instance number without a restart.
            let isYounger =
                metrics.uptimeSeconds < last.uptimeSeconds
                || .seconds(metrics.uptimeSeconds) <= now - last.reportedAt
            if !isSame, isYounger { ended.append(last) } else { before = last.inherited }
        }
        if total > before { inherited.append(Amount(rooms: total - before, at: now)) }
        var holding = Holding(
            node: node, instance: metrics.instance, rooms: rooms, inherited: total, reportedAt: now)
        holding.uptimeSeconds = metrics.uptimeSeconds
        current[node] = holding
    }

    /// Handles the report of any node. No room counts as lost while it may come back from a disk.
    mutating func receive(_ store: ReportedMetrics.Store?, at now: Duration) {
        if let store, store.orphans > 0 { orphansSeenAt = now }
    }

    /// Adds the rooms that are now known to be lost to `increase`, and removes those that were
    /// counted before. Called once a second.
    ///
    /// - Parameters:
    ///   - increase: what the nodes have counted since the previous call.
    ///   - present: the members that are alive or suspect; nil without a majority, because a node
    ///     that is cut off can't tell what became of the others.
    /// - Returns: the number of rooms that were added.
    @discardableResult
    mutating func settle(
        _ increase: inout Counts, present: Set<NodeID>?, at now: Duration
    ) -> Int {
        if now - counted.at > Self.keptFor { counted.rooms = 0 }
        let twice = min(counted.rooms, increase[.roomsLost])
        counted.rooms -= twice
        let lost = takeDue(present: present, at: now).reduce(0) {
            $0 + missingRooms(of: $1)
        }
        if lost > 0 { counted = Amount(rooms: counted.rooms + lost, at: now) }
        // The state of these rooms is unknown, so each counts as a match.
        increase[.roomsLost] += lost - twice
        increase[.matchesLost] += lost - twice
        let oldest = (all.map(\.reportedAt).min() ?? now) - Self.reportLag
        inherited.removeAll { $0.rooms == 0 || $0.at < oldest }
        return lost
    }

    /// Removes and returns the instances that have been gone for long enough.
    private mutating func takeDue(present: Set<NodeID>?, at now: Duration) -> [Holding] {
        let mayReturn = orphansSeenAt.map { now - $0 < Self.reportLag } ?? false
        func update(_ holding: inout Holding, isGone: Bool) {
            let since = mayReturn ? now : min(holding.goneSince ?? now, now)
            holding.goneSince = isGone ? since : nil
        }
        func isDue(_ holding: Holding) -> Bool {
            holding.goneSince.map { now - $0 >= Self.settleTime } ?? false
        }
        for index in ended.indices { update(&ended[index], isGone: present != nil) }
        for (node, var holding) in current {
            update(&holding, isGone: present?.contains(node) == false)
            current[node] = holding
        }
        let due = all.filter(isDue)
        ended.removeAll(where: isDue)
        current = current.filter { !isDue($0.value) }
        return due
    }

    private mutating func missingRooms(of holding: Holding) -> Int {
        var missing = holding.rooms
        for index in inherited.indices
        where inherited[index].at >= holding.reportedAt - Self.reportLag {
            let found = min(missing, inherited[index].rooms)
            inherited[index].rooms -= found
            missing -= found
        }
        // A few rooms may have ended normally in the second after the last report.
        return missing == holding.rooms || missing > 1 + holding.rooms / 50 ? missing : 0
    }
}
