/// The status of a member as one node sees it. The order gives the precedence: of two claims about
/// the same incarnation, the greater one wins.
public enum MemberStatus: UInt8, Sendable, Comparable, CaseIterable {
    case alive = 0
    /// The member missed probes. It has a limited time to refute the suspicion.
    case suspect = 1
    /// The member did not refute the suspicion in time. Only a newer message of its own makes it
    /// alive again.
    case failed = 2
    /// The member announced that it leaves. It never becomes failed after that.
    case left = 3

    /// Whether the member counts as part of the running cluster.
    public var isPresent: Bool { self <= .suspect }

    public static func < (one: MemberStatus, other: MemberStatus) -> Bool {
        one.rawValue < other.rawValue
    }
}
