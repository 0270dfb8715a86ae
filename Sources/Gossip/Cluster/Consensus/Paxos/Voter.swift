internal import Core

/// The acceptor of Paxos: how one voter answers proposals for the view of one number.
///
/// A promise or an acceptance binds the voter, so the caller sends it only after this state is on
/// disk. Refusals need no write.
public struct Voter: Equatable, Sendable {
    /// The view number that is being decided.
    public let number: UInt64
    /// The voter accepts no proposal with a lower ballot than this.
    public private(set) var promised: Ballot
    public private(set) var accepted: Accepted?

    public init(number: UInt64, promised: Ballot = .none, accepted: Accepted? = nil) {
        invariant(
            accepted.map { $0.view.number == number } ?? true, "a vote is for one view number")
        self.number = number
        self.promised = promised
        self.accepted = accepted
    }

    /// The voter's answer to a request of a proposer.
    public enum Answer: Equatable, Sendable {
        /// The voter promises to accept no lower ballot, and returns the proposal that it accepted
        /// before, if any. Send this only after the voter's state is on disk.
        case promise(accepted: Accepted?)
        case accepted
        /// The voter has promised a higher ballot to another proposer.
        case outbid(by: Ballot)
        /// The voter's own evidence contradicts the proposed view. For example, the view removes a
        /// server that the voter still receives messages from.
        case disagree
    }

    /// Phase 1 of Paxos: handles a request for a promise.
    ///
    /// A voter that has accepted a proposal answers even if it does not agree with the new one: the
    /// accepted proposal may have been chosen, and the proposer must learn of it.
    ///
    /// - Parameter agrees: whether this voter agrees to the view that the proposer intends.
    public mutating func prepare(_ ballot: Ballot, agrees: Bool) -> Answer {
        guard ballot >= promised else { return .outbid(by: promised) }
        guard agrees || accepted != nil else { return .disagree }
        promised = ballot
        return .promise(accepted: accepted)
    }

    /// Phase 2 of Paxos: handles a request to accept a view. The voter's evidence does not matter
    /// here, since a quorum agreed in phase 1.
    public mutating func accept(_ ballot: Ballot, _ view: View) -> Answer {
        invariant(view.number == number, "a voter accepts only the view that is being decided")
        guard ballot >= promised else { return .outbid(by: promised) }
        promised = ballot
        accepted = Accepted(ballot: ballot, view: view)
        return .accepted
    }

    /// Whether this state takes back no promise and no vote of an earlier one.
    func keepsPromises(of earlier: Voter) -> Bool {
        guard number == earlier.number else { return number > earlier.number }
        let vote = accepted?.ballot ?? .none
        let earlierVote = earlier.accepted?.ballot ?? .none
        return promised >= earlier.promised && vote >= earlierVote
    }
}

/// A proposal that a voter has accepted.
public struct Accepted: Equatable, Sendable {
    public let ballot: Ballot
    public let view: View

    public init(ballot: Ballot, view: View) {
        self.ballot = ballot
        self.view = view
    }
}
