public import Core

/// The nodes that choose the next view, and the rule for how many of them are a quorum.
///
/// A quorum has more than half of all votes. Any set of voters may follow any other: a view's successor is
/// chosen by that view's voters alone (docs/decisions/membership.md#changing-the-voters).
public struct Voters: Equatable, Sendable {
    /// In ascending order, each node once.
    public let members: [VoterID]
    /// A member with two votes. Only views of earlier releases have one.
    public let casting: NodeID?

    /// Sorts the members. The caller must pass each node only once, and a casting voter must be a
    /// member.
    public init(_ members: [VoterID], casting: NodeID? = nil) {
        self.members = members.sorted()
        self.casting = casting
    }

    /// The number of voters for a number of candidates: one for up to two candidates, three for up
    /// to four, five for more.
    public static func count(among candidates: Int) -> Int {
        candidates < 3 ? 1 : candidates < 5 ? 3 : 5
    }

    /// The number of voters where some candidates may all end at once. The `lasting` ones are a majority
    /// without these `others`, and need them only to reach three.
    public static func count(among lasting: Int, others: Int) -> Int {
        count(among: lasting == 2 ? lasting + min(others, 1) : lasting)
    }

    public var isEmpty: Bool { members.isEmpty }

    public func contains(_ voter: VoterID) -> Bool { members.contains(voter) }

    public func contains(_ node: NodeID) -> Bool { members.contains { $0.node == node } }

    /// Whether the members for which `isIn` returns true are enough to choose the next view.
    public func isQuorum(_ isIn: (VoterID) -> Bool) -> Bool {
        var inside = 0
        var total = 0
        for voter in members {
            let count = count(of: voter)
            total += count
            if isIn(voter) { inside += count }
        }
        return 2 * inside > total
    }

    private func count(of voter: VoterID) -> Int { voter.node == casting ? 2 : 1 }
}
