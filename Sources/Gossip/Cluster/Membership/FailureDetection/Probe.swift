internal import Core

/// The probe of one member within one period. It starts with direct pings, then adds helpers and a
/// stream.
struct Probe: Sendable {
    let target: NodeID
    /// The target's incarnation at the start of the probe. The result counts only against this
    /// incarnation: a member that has sent a newer record or has restarted was not tested.
    let incarnation: Incarnation
    let isHinted: Bool
    /// The token of the requests to helpers.
    let token: UInt64
    let end: Instant
    let timeout: Duration
    var tries = 0
    var nextTry: Instant
    var helpersAsked = 0
    var nacks = 0
    var hasEscalated = false
    /// Whether the target's machine refused the stream probe, so that no process listens there any
    /// more.
    var isRefused = false

    /// - Parameter position: the target's place in the member table.
    init(of position: Int, isHinted: Bool, awareness: Awareness, node: inout MembershipState) {
        // A hint is evidence against the target, so this probe is not prolonged by this node's own
        // awareness score.
        let stretch = isHinted ? 1 : awareness.score + 1
        let distance = node.distance(to: position)
        let wait = node.table.entries[position].roundTrip.timeout(within: node.timing)
        target = node.table.entries[position].member.id
        incarnation = node.table.entries[position].member.incarnation
        self.isHinted = isHinted
        token = node.generator.next()
        // A helper in a third region takes two round trips. Without a hint, a direct ping is first.
        end = node.now.advanced(
            by: node.timing.period.times(stretch) + distance.times(isHinted ? 2 : 3))
        timeout = max(wait.times(stretch), distance)
        nextTry = node.now
    }

    /// The positions of the members that ping the target too. For a target in this node's region
    /// they are from there if possible, because others would answer after the probe's end.
    func chooseHelpers(node: inout MembershipState) -> [Int] {
        let region = node.region
        if !region.isEmpty, node.table[target]?.member.metadata.region == region {
            let near = node.chooseMembers(node.timing.helpers) {
                mayHelp($0.member) && $0.member.metadata.region == region
            }
            if !near.isEmpty { return near }
        }
        return node.chooseMembers(node.timing.helpers) { mayHelp($0.member) }
    }

    private func mayHelp(_ member: Member) -> Bool {
        member.status == .alive && member.id != target
    }

    /// The next time at which the probe needs an action.
    var next: Instant { min(nextTry, end) }
}

/// A score of how reliable this node's own observations are: Lifeguard's local health multiplier
/// (Dadgar, Phillips and Currey, 2018, section IV.A). 0 is healthy. A score of n multiplies probe
/// periods and timeouts by n + 1.
public struct Awareness: Sendable, Equatable {
    public static let max = 7

    public private(set) var score = 0

    public mutating func improve() { score = Swift.max(0, score - 1) }

    public mutating func worsen(by steps: Int = 1) {
        score = min(Awareness.max, score + steps)
    }

    public func stretch(_ duration: Duration) -> Duration { duration.times(score + 1) }
}
