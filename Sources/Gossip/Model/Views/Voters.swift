public import Core

/// The nodes that choose the next view, and the rule for how many of them are a quorum.
///
/// Each voter has one vote. The *casting* voter, if the view names one, has two. A set of voters is
/// a quorum if it has more than half of all votes, so in a set of even size an exact half that
/// includes the casting voter is enough. Two quorums of one `Voters` always have a voter in common.
/// Two quorums of consecutive views do too, because no view is proposed or agreed to for which
/// `quorumsIntersect` returns false. docs/decisions/membership.md#the-casting-vote explains why
/// the casting voter can't simply be the one with the lowest id.
public struct Voters: Equatable, Sendable {
    /// In ascending order, each node once.
    public let members: [VoterID]
    /// The member with two votes, or nil if every vote counts the same.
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

    /// The number of voters where a scaler launched some of the candidates. It is reduced until the
    /// other candidates are a majority on their own.
    public static func count(among others: Int, launched: Int) -> Int {
        var size = count(among: others + launched)
        while size > 1, others <= size / 2 { size -= 2 }
        return size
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

    /// Whether each quorum of this set has a voter in common with each quorum of `other`.
    ///
    /// The method searches for two quorums without a common voter. It gives each side all voters
    /// that only that side has, and splits the shared voters between the sides in every possible
    /// way.
    public func quorumsIntersect(_ other: Voters) -> Bool {
        let total = self.total
        let otherTotal = other.total
        var onlyHere = total
        var onlyThere = otherTotal
        // The votes of each shared voter in this set and in the other one.
        var here = InlineArray<16, Int>(repeating: 0)
        var there = InlineArray<16, Int>(repeating: 0)
        var shared = 0
        for voter in members where other.contains(voter) {
            precondition(shared < 16, "two views share at most 16 voters")
            here[shared] = count(of: voter)
            there[shared] = other.count(of: voter)
            onlyHere -= here[shared]
            onlyThere -= there[shared]
            shared += 1
        }
        for part in 0..<1 << shared {
            var inside = onlyHere
            var otherInside = onlyThere
            for index in 0..<shared {
                if part >> index & 1 == 1 {
                    inside += here[index]
                } else {
                    otherInside += there[index]
                }
            }
            if 2 * inside > total, 2 * otherInside > otherTotal { return false }
        }
        return true
    }

    private func count(of voter: VoterID) -> Int { voter.node == casting ? 2 : 1 }
    private var total: Int { members.count + (casting == nil ? 0 : 1) }
}
