public import Core

/// Orders the proposals for one view number. Lamport calls it the proposal's number ("Paxos Made
/// Simple", 2001).
///
/// No two proposals have the same ballot. A proposer stores its own promise to a ballot on disk
/// before it asks any voter to accept a view, so it never proposes with that ballot again, even
/// after a restart.
public struct Ballot: Hashable, Comparable, Sendable {
    public let round: UInt64
    public let proposer: NodeID

    public init(round: UInt64, proposer: NodeID) {
        self.round = round
        self.proposer = proposer
    }

    /// Lower than every proposed ballot.
    public static let none = Ballot(round: 0, proposer: NodeID(rawValue: 0))

    public static func < (one: Ballot, other: Ballot) -> Bool {
        (one.round, one.proposer) < (other.round, other.proposer)
    }
}
