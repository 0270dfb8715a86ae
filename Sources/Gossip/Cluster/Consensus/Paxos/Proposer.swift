public import Core

/// The proposer of Paxos: one node's attempt to have a view of one number chosen.
///
/// All voters write their promises at the same time. The second phase begins only after this node's
/// own promise is on disk, so that a restarted node can't propose another view with the same ballot.
struct Proposer: Equatable, Sendable {
    /// The two phases of Paxos.
    enum Phase: Equatable, Sendable {
        /// Collects promises. `view` is what this node proposes if no promise contains an accepted
        /// proposal. `opponents` are the voters that disagreed.
        case preparing(view: View, promises: [NodeID: Accepted?], opponents: Set<NodeID>)
        /// Collects acceptances of `view`, the only view that this ballot may propose.
        case accepting(view: View, acceptances: Set<NodeID>)
    }

    /// What follows from a voter's answer.
    enum Outcome: Equatable, Sendable {
        case waiting
        /// A quorum promised. This view must now be accepted.
        case promised(View)
        case chosen(View)
        /// A voter has promised a higher ballot, so this attempt has ended.
        case lost
        /// So many voters disagree that the others are no quorum. This attempt has ended; a later
        /// one may succeed when those voters have newer evidence.
        case rejected
    }

    let ballot: Ballot
    let electorate: Electorate
    /// The requested change that the intended view contains.
    let change: StoreChange?
    private(set) var phase: Phase
    /// How often the requests were sent again.
    var repeats = 0
    /// When the voters that have not answered receive the request again.
    var resendDeadline = Instant.never

    init(ballot: Ballot, electorate: Electorate, view: View, change: StoreChange? = nil) {
        self.ballot = ballot
        self.electorate = electorate
        self.change = change
        phase = .preparing(view: view, promises: [:], opponents: [])
    }

    /// The request of the current phase.
    var request: ViewMessage.Body {
        switch phase {
        case .preparing(let view, _, _):
            change.map { .prepareChange(ballot, view, $0) } ?? .prepare(ballot, view)
        case .accepting(let view, _): .accept(ballot, view)
        }
    }

    /// The voters that need no further request in this phase. Voters that disagreed are not among
    /// them, since they may agree by now.
    var answered: Set<NodeID> {
        switch phase {
        case .preparing(_, let promises, _): Set(promises.keys)
        case .accepting(_, let acceptances): acceptances
        }
    }

    mutating func promise(_ accepted: Accepted?, from voter: NodeID) -> Outcome {
        guard case .preparing(let view, var promises, var opponents) = phase else {
            return .waiting
        }
        promises[voter] = .some(accepted)
        opponents.remove(voter)
        guard promises.keys.contains(ballot.proposer), electorate.isQuorum(promises.keys) else {
            phase = .preparing(view: view, promises: promises, opponents: opponents)
            return .waiting
        }
        let latest = promises.values.compactMap { $0 }.max { $0.ballot < $1.ballot }
        let proposal = latest?.view ?? view
        phase = .accepting(view: proposal, acceptances: [])
        return .promised(proposal)
    }

    /// Handles a voter's disagreement.
    ///
    /// - Parameter voters: all nodes that may receive the request.
    mutating func disagreement(from voter: NodeID, of voters: [NodeID]) -> Outcome {
        guard case .preparing(let view, let promises, var opponents) = phase else {
            return .waiting
        }
        opponents.insert(voter)
        phase = .preparing(view: view, promises: promises, opponents: opponents)
        // A new attempt would need another write, which would have to wait for the current one.
        guard promises.keys.contains(ballot.proposer) else { return .waiting }
        return electorate.isQuorum(voters.filter { !opponents.contains($0) }) ? .waiting : .rejected
    }

    /// Brings the next request forward after a voter has disagreed.
    mutating func resendSooner(timing: ViewTiming, now: Instant) {
        let delay = timing.retryDelay(afterDisagreements: repeats)
        resendDeadline = min(resendDeadline, now.advanced(by: delay))
    }

    mutating func acceptance(from voter: NodeID) -> Outcome {
        guard case .accepting(let view, var acceptances) = phase else { return .waiting }
        acceptances.insert(voter)
        phase = .accepting(view: view, acceptances: acceptances)
        return electorate.isQuorum(acceptances) ? .chosen(view) : .waiting
    }
}

/// The nodes whose agreement chooses the view of one number.
public enum Electorate: Equatable, Sendable {
    /// Any `count` nodes that have no view yet. They found the cluster. Two such sets have a node
    /// in common if `count` is more than half of the nodes that are started to found the cluster.
    case founders(count: Int)
    /// The voters of the previous view.
    case voters(Voters)

    public func isQuorum(_ nodes: some Sequence<NodeID>) -> Bool {
        let nodes = Set(nodes)
        switch self {
        case .founders(let count): return nodes.count >= count
        case .voters(let voters): return voters.isQuorum { nodes.contains($0.node) }
        }
    }
}
