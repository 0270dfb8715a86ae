internal import Core

/// What this node has learned about the members from its own gossip and connections. The node uses it to decide
/// whether a server or voter counts as gone.
struct Evidence: Sendable {
    /// What is stored of one member. An immutable class instance, so that reading an entry copies
    /// nothing.
    private final class Known: Sendable {
        let member: Member
        /// When this node last received something from the member.
        let receivedAt: Instant
        /// When the member's machine last refused this node's connection to the gossip port, which
        /// shows that the process has ended. Nil if it never did.
        let refused: Instant?
        /// When the member becomes stable, and so may become a voter, unless it fails before.
        let stableFrom: Instant
        let isLaunched: Bool

        init(_ member: Member, receivedAt: Instant, refused: Instant?, stableFrom: Instant) {
            self.member = member
            self.receivedAt = receivedAt
            self.refused = refused
            self.stableFrom = stableFrom
            isLaunched = member.isLaunched
        }

        /// How long the member must have been silent before it may be removed.
        func silence(_ timing: ViewTiming) -> Duration {
            guard let refused, refused >= receivedAt else { return timing.silence }
            return timing.refusal
        }
    }

    private var known: [NodeID: Known] = [:]
    /// For each node that the view lists and gossip does not know: since when.
    private var unknownSince: [NodeID: Instant] = [:]
    /// For each node that an operator or a scaler declared gone: the newest instance that this
    /// covers.
    private var dismissed: [NodeID: UInt64] = [:]
    /// The disk of each node that was stable before. A node that restarts with the same disk counts
    /// as stable at once.
    private var stableDisks: [NodeID: UInt64] = [:]
    /// How many more members count as stable at once because they found the cluster together with
    /// this node.
    private var foundersLeft: Int
    private var foundingEnd = Instant.never
    var departed = DepartedServers()
    var cordonRequest: CordonRequest?
    /// The latest request of a node that has a new configuration.
    var configurationRequest: ConfigurationRequest?
    /// When a `WeightRamp` may take its next step.
    var nextRampStep = Instant.origin
    /// When the voters may change again for a better choice alone.
    var nextVoterSwap = Instant.origin
    let own: NodeID
    private let timing: ViewTiming
    private let start: Instant

    /// - Parameter founders: as in `ViewMachine.Configuration`; 0 if the node already has a view.
    init(own: NodeID, timing: ViewTiming, founders: Int = 0, now: Instant) {
        self.own = own
        self.timing = timing
        start = now
        // The founders are more than half of the nodes that are started together, so at most this
        // many nodes are.
        foundersLeft = max(0, 2 * founders - 1)
    }

    /// Stores the latest record of a member.
    ///
    /// - Parameter receivedAt: when this node last received something from the member; nil if never.
    mutating func update(_ member: Member, receivedAt: Instant?, now: Instant) {
        guard known[member.id] != nil || known.count < GossipLimits.membersMax else { return }
        let before = known[member.id]
        let last = before?.receivedAt ?? start
        let isSame = before?.member.incarnation == member.incarnation
        // A node that was declared gone and refutes it was only cut off, and may take part again.
        if !isSame, member.status == .alive, dismissed[member.id] == member.incarnation.instance {
            dismissed[member.id] = nil
        }
        known[member.id] = Known(
            member, receivedAt: max(last, receivedAt ?? start),
            refused: isSame ? before?.refused : nil,
            stableFrom: stability(of: member, before: before, now: now))
        unknownSince[member.id] = nil
    }

    private mutating func stability(of member: Member, before: Known?, now: Instant) -> Instant {
        if let before, before.member.status.isPresent {
            if before.stableFrom <= now { stableDisks[member.id] = before.member.metadata.disk }
            if before.member.incarnation.instance == member.incarnation.instance {
                return before.stableFrom
            }
        }
        if before == nil, foundersLeft > 0, now < foundingEnd {
            foundersLeft -= 1
            return .origin
        }
        let isKnown = member.metadata.disk != 0 && stableDisks[member.id] == member.metadata.disk
        return isKnown
            ? .origin : now.advanced(by: max(.zero, timing.stability - age(of: member, now: now)))
    }

    /// How long the member had been running when this node first received its record.
    ///
    /// Only a node that has just started itself needs this. Later, it learns of new members right
    /// after they start, and the result is zero.
    private func age(of member: Member, now: Instant) -> Duration {
        guard now < start.advanced(by: timing.stability),
            let ownInstance = known[own]?.member.incarnation.instance,
            member.incarnation.instance < ownInstance
        else { return .zero }
        // An instance number is the time of its start in microseconds.
        return .microseconds(Int64(clamping: ownInstance - member.incarnation.instance))
    }

    /// Called when the first view exists. Nodes that were started together with the founders may
    /// still join for a while.
    mutating func recordFounding(now: Instant) { foundingEnd = now.advanced(by: timing.stability) }

    /// When a member that stays present may become a voter.
    func stableFrom(_ id: NodeID) -> Instant { known[id]?.stableFrom ?? .never }

    /// Does not count towards a new member's stability a time in which this node did not run.
    mutating func discount(since: Instant, now: Instant) {
        departed.discount(since: since, now: now)
        for (id, entry) in known where entry.stableFrom > since {
            known[id] = Known(
                entry.member, receivedAt: entry.receivedAt, refused: entry.refused,
                stableFrom: entry.stableFrom.advanced(by: since.duration(to: now)))
        }
    }

    /// When the next present member becomes stable.
    func nextStable(after now: Instant) -> Instant {
        var next = Instant.never
        for entry in known.values where entry.stableFrom > now && isPresent(entry.member) {
            next = min(next, entry.stableFrom)
        }
        return next
    }

    mutating func confirmAlive(_ id: NodeID, now: Instant) {
        guard let before = known[id] else { return }
        known[id] = Known(
            before.member, receivedAt: now, refused: before.refused, stableFrom: before.stableFrom)
    }

    mutating func refused(_ id: NodeID, now: Instant) {
        guard let before = known[id] else { return }
        known[id] = Known(
            before.member, receivedAt: before.receivedAt, refused: now,
            stableFrom: before.stableFrom)
    }

    mutating func drop(_ id: NodeID) {
        known[id] = nil
        dismissed[id] = nil
        stableDisks[id] = nil
    }

    /// Marks the node's current instance as gone. An operator or the scaler requested this.
    mutating func dismiss(_ id: NodeID, instance: UInt64) {
        guard dismissed.count < GossipLimits.membersMax else { return }
        dismissed[id] = max(dismissed[id] ?? 0, known[id]?.member.incarnation.instance ?? instance)
    }

    /// Records which nodes of the view are unknown to gossip, and since when.
    mutating func expect(_ ids: some Sequence<NodeID>, now: Instant) {
        let before = unknownSince
        unknownSince = [:]
        for id in ids where known[id] == nil { unknownSince[id] = before[id] ?? now }
    }

    func member(_ id: NodeID) -> Member? { known[id]?.member }

    /// Whether a scaler launched the node.
    func isLaunched(_ id: NodeID) -> Bool { known[id]?.isLaunched ?? false }

    /// Whether another node that could take this one's vote has a quicker disk.
    func isDiskLate(_ id: NodeID) -> Bool {
        guard let pace = known[id]?.member.metadata.diskPace, pace != .quick else { return false }
        return present.contains {
            $0.metadata.diskPace.rawValue < pace.rawValue && $0.metadata.disk != 0
                && $0.metadata.state != .draining && !$0.isLaunched
        }
    }

    /// The members that take part now, in ascending order of id. Suspected members are included.
    var present: [Member] {
        presentIDs.compactMap { known[$0]?.member }
    }

    /// The ids of `present`, in ascending order.
    var presentIDs: [NodeID] {
        var ids: [NodeID] = []
        ids.reserveCapacity(known.count)
        for (id, entry) in known where isPresent(entry.member) { ids.append(id) }
        ids.sort()
        return ids
    }

    func isPresent(_ id: NodeID) -> Bool {
        known[id].map { isPresent($0.member) } ?? false
    }

    private func isPresent(_ member: Member) -> Bool {
        member.status.isPresent && !isDismissed(member)
    }

    /// Whether the member can take part in this view. A member that has a view of another cluster
    /// adopts none of this one, so rooms that were assigned to it would never run.
    func mayTakePart(_ member: Member, in view: View) -> Bool {
        guard !isIncompatible(member.id, in: view) else { return false }
        return member.metadata.lineage == view.lineage || member.metadata.lineage == 0
            || member.id == own
            || view.listsSurvivor(
                member.id, instance: member.incarnation.instance, lineage: member.metadata.lineage)
    }

    /// Whether the node must stay out of the views for its release. A view without a store still belongs
    /// to such nodes, and `ImportPlan` waits for their end.
    func isIncompatible(_ id: NodeID, in view: View) -> Bool {
        view.store != nil && known[id]?.member.metadata.canLink == false
    }

    /// The present servers that the view after this one must leave out for their broken links.
    func excludedServers(after view: View) -> Set<NodeID> {
        guard known.values.contains(where: { !$0.member.metadata.brokenLinks.isEmpty }) else {
            return []
        }
        let members = present.filter { mayTakePart($0, in: view) }
        return BrokenPaths(among: members, in: view).excludedServers
    }

    func isGone(_ server: View.Server, from view: View, now: Instant) -> Bool {
        gone(server.id, instance: server.instance).map { $0 <= now } ?? false
            || member(server.id).map { !mayTakePart($0, in: view) } ?? false
    }

    /// When this instance of a server may be removed; nil if there is no reason to remove it.
    func gone(_ id: NodeID, instance: UInt64) -> Instant? {
        if isDismissed(id, instance: instance) { return .origin }
        guard let entry = known[id] else { return absent(id) }
        // The node has started again, so the older instance is over.
        if entry.member.incarnation.instance > instance { return .origin }
        return entry.member.status.isPresent
            ? nil : entry.receivedAt.advanced(by: entry.silence(timing))
    }

    /// When a voter may be replaced as lost; nil if there is no reason to replace it.
    func gone(_ voter: VoterID) -> Instant? {
        guard let entry = known[voter.node] else {
            return dismissed[voter.node] == nil ? absent(voter.node) : .origin
        }
        if isDismissed(entry.member) { return .origin }
        guard entry.member.status.isPresent else {
            return entry.receivedAt.advanced(by: entry.silence(timing))
        }
        return entry.member.metadata.disk == voter.disk ? nil : .origin
    }

    /// Whether this instance has certainly ended. Silence does not show that.
    func hasEnded(_ id: NodeID, instance: UInt64) -> Bool {
        if isDismissed(id, instance: instance) { return true }
        guard let member = member(id) else { return false }
        return member.incarnation.instance > instance
            || member.incarnation.instance == instance && member.status == .left
    }

    func isDismissed(_ id: NodeID, instance: UInt64) -> Bool {
        dismissed[id].map { instance <= $0 } ?? false
    }

    /// Whether an operator or a provisioner has removed the node for good: by `hokmd leave` or `hokmd forget`.
    func isRetired(_ id: NodeID) -> Bool {
        guard let member = member(id) else { return dismissed[id] != nil }
        return member.metadata.isRetiring || isDismissed(member)
    }

    private func isDismissed(_ member: Member) -> Bool {
        !dismissed.isEmpty
            && dismissed[member.id].map { member.incarnation.instance <= $0 } ?? false
    }

    /// When a node that gossip does not know counts as gone; nil if gossip knows it.
    ///
    /// Normally the node must be unknown for `ViewTiming.absence`, the time that a record can take
    /// to arrive through other members. A node that has just joined waits only for
    /// `ViewTiming.silence`. The member that it joined through has sent it all present members, and
    /// it may never receive a record of one that failed earlier.
    private func absent(_ id: NodeID) -> Instant? {
        guard let since = unknownSince[id] else { return nil }
        let hasJustJoined = since < start.advanced(by: timing.absence) && present.count > 1
        return since.advanced(by: hasJustJoined ? timing.silence : timing.absence)
    }
}
