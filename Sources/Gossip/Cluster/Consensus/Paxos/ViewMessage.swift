public import Core

/// A message between the view machines of two nodes. Messages may be lost, repeated or late. The
/// transport authenticates the sender.
public struct ViewMessage: Equatable, Sendable {
    /// The lineage of the sender's view. A sender without a view puts the number of founders here
    /// that it waits for, or 0 if it only joins existing clusters. A lineage is at least
    /// `GossipLimits.lineageMin`, so the two can be told apart.
    public let lineage: UInt64
    public let body: Body

    public init(lineage: UInt64, _ body: Body) {
        self.lineage = lineage
        self.body = body
    }

    /// The content of a message: a view number, an agreed view, or a step of Paxos.
    public enum Body: Equatable, Sendable {
        /// The number of the newest view that the sender has on disk; 0 for none. A receiver with a
        /// newer view replies with it. A receiver with an older view requests the sender's.
        case have(UInt64)
        /// An agreed view. A receiver that has it on disk replies with `have`.
        case chosen(View)
        /// Phase 1 of Paxos: requests a promise to refuse every lower ballot. The sender intends to
        /// propose this view, unless an older proposal may have been chosen.
        case prepare(Ballot, View)
        case promise(number: UInt64, Ballot, accepted: Accepted?)
        case accept(Ballot, View)
        case accepted(number: UInt64, Ballot)
        /// The receiver of a request has promised the higher ballot `by`.
        case outbid(number: UInt64, Ballot, by: Ballot)
        /// The voter does not agree to the proposed view.
        case disagree(number: UInt64, Ballot)
        /// Requests a survivor's consent to continue after the view of this number, under a new
        /// lineage and without the absent nodes.
        case recover(lineage: UInt64, after: UInt64, absent: [NodeID])
        case recoveryAnswer(lineage: UInt64, agrees: Bool)
        /// Requests a change of the store from a voter.
        case change(StoreChange)
        /// `prepare` for a view with a requested change, which the receiver may not have received.
        case prepareChange(Ballot, View, StoreChange)
        /// Reports departed servers that have certainly ended to a voter.
        case ended([StoreView.Departed])
        case cordon(CordonRequest)
        case configure(ConfigurationRequest)
    }
}
