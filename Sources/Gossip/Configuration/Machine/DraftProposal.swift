internal import ClusterModel
internal import Core

/// A node's attempt to put a draft in force. It first has the draft stored, and then asks the voters for a view.
struct DraftProposal: Sendable {
    let stamp: ConfigurationStamp
    /// The change that the draft makes.
    let intent: Intent
    /// The version that the view named when the draft was made. The attempt ends when a view names another one.
    let base: ConfigurationStamp?
    /// Once the voters have a request, a view may name the draft at any time, so it can't be withdrawn.
    private(set) var isRequested = false
    private(set) var due: Instant
    /// The parts that get a secret. Not every voter stores those.
    private let secretParts: [Part]
    private var holders: Set<VoterID> = []
    private var requestedAfter: UInt64?

    private static let resend = Duration.milliseconds(250)

    init(
        _ stamp: ConfigurationStamp, intent: Intent, base: ConfigurationStamp?,
        former: ClusterValues, now: Instant
    ) {
        self.stamp = stamp
        self.intent = intent
        self.base = base
        due = now
        secretParts = intent.values.entries.compactMap { entry in
            guard case .secret = entry.value, former[entry.key] != entry.value else { return nil }
            return entry.key.part
        }
    }

    mutating func recordHolder(_ holder: VoterID) { holders.insert(holder) }

    /// - Parameter mayRequest: false until this node has stored its own record of the attempt.
    mutating func advance(in cluster: Surroundings, role: NodeRole, mayRequest: Bool, now: Instant)
        -> [ConfigurationEffect]
    {
        let isDue = due <= now
        if isDue { due = now + Self.resend }
        guard cluster.obstacle == nil, let view = cluster.view, let own = cluster.own else {
            return []
        }
        let isSafe =
            view.voters.isQuorum(holders.contains)
            && secretParts.allSatisfy { hasTwoHolders($0, in: cluster, own: own, role: role) }
        if isSafe, mayRequest {
            guard isDue || requestedAfter != view.number else { return [] }
            isRequested = true
            requestedAfter = view.number
            return [.request(ConfigurationRequest(view: view.number, stamp: stamp))]
        }
        guard isDue else { return [] }
        let asked = cluster.peers.filter { peer in
            view.voters.contains(peer.id)
                || !peer.role.isFurther && secretParts.contains(where: peer.role.uses)
        }
        return (asked.map { VoterID(node: $0.id, disk: $0.disk) } + [own])
            .filter { !holders.contains($0) }.map { .send(.offer(stamp), to: $0.node) }
    }

    /// Whether two of the nodes that use a part have its secrets, or all of them if they are fewer.
    private func hasTwoHolders(_ part: Part, in cluster: Surroundings, own: VoterID, role: NodeRole)
        -> Bool
    {
        // A node whose disk has failed announces none, and could not confirm.
        let others = cluster.peers.filter { !$0.role.isFurther && $0.role.uses(part) }
            .map { VoterID(node: $0.id, disk: $0.disk) }
        let users = (others + (role.uses(part) ? [own] : [])).filter { $0.disk != 0 }
        return users.count(where: holders.contains) >= min(2, users.count)
    }
}

/// The change that a node wants to make.
struct Intent: Equatable, Sendable {
    enum Cause: Equatable, Sendable {
        case bringing(claims: [Part])
        case editing([SettingKey])
        case command
        /// No setting changes. The draft has a new baseline, or names the stored version again.
        case recording
    }

    let cause: Cause
    let values: ClusterValues
    /// The baseline that the cluster must keep for this node; nil if the node has a disk for it.
    var baseline: Baseline?
    /// See `ConfigurationVersion.lineage`.
    var lineage: UInt64 = 0
}
