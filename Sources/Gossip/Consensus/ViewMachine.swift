public import Core

/// One node's part in the agreement on views: it learns views, votes on them and proposes them.
///
/// The voters of view n decide view n + 1 by single-decree Paxos. The nodes that found the cluster
/// decide the first view. `View` lists what must be true of a view.
///
/// The machine does no I/O. `handle` takes an event and returns the effects for the shell to carry
/// out. The shell must send a `tick` at `nextDeadline`.
public struct ViewMachine: Sendable {
    /// The settings of a node's view machine.
    public struct SWIMConfiguration: Sendable {
        public var id: NodeID
        /// How many nodes found the cluster together: 1 if this node starts a cluster alone, 0 if
        /// it joins one. It must be more than half of all nodes that are started together.
        public var founders: Int
        /// Whether this node is configured to join other nodes. If so, it searches for their
        /// cluster before it continues one of its own.
        public var isToJoin = false
        /// Whether a scaler launched this node (`LaunchedServer`).
        public var isLaunched = false
        public var timing = ViewTiming()

        public init(id: NodeID, founders: Int) {
            self.id = id
            self.founders = founders
        }
    }

    /// A record that is being written to disk, and the action that follows.
    struct Written: Sendable {
        let token: UInt64
        let record: Promises
        let then: Release
    }

    /// An action that must wait until a record is on disk.
    enum Release: Sendable {
        case send(ViewMessage.Body, to: NodeID)
        case install(View)
    }

    let configuration: SWIMConfiguration
    let disk: UInt64
    /// The newest view that this node knows. It may not be on disk yet.
    var view: View?
    var singleNode: SingleNodeState?
    /// The addresses of the nodes that this node is configured to join.
    var seeds: [Address] = []
    /// The view that is in force on this node.
    public internal(set) var installed: View?
    var voter: Voter
    var evidence: Evidence
    var proposer: Proposer?
    /// Whether the evidence or the view changed after `plan` was made.
    var isPlanStale = true
    var plan: View?
    /// Since when this node has intended to propose another view.
    var wantedSince: Instant?
    /// The node makes no proposal before this time.
    var notBefore = Instant.origin
    var highestRound: UInt64 = 0
    /// How many proposals for the next view failed because too many voters disagreed.
    var rejections = 0
    var evidenceDeadline = Instant.never
    var proposalDeadline = Instant.never
    var resendDeadline = Instant.never
    var handoverDeadline = Instant.never
    var gossipDeadline = Instant.never
    var asked: (number: UInt64, at: Instant) = (0, .origin)
    var unwritten: [Written] = []
    var lastWritten: Promises?
    var lastToken: UInt64 = 0
    /// The nodes that have the current view on disk.
    var holders = Holders()
    /// Whether a view removed this node from the voters, and this node can't be sure yet that a
    /// quorum of the new voters has that view.
    var isHandingOver = false
    /// Whether the disk failed. From then on the node sends nothing that would bind it, and follows
    /// the other nodes' views like a node without a state directory.
    var isVotingDisabled = false
    /// Whether this node may become or remain a voter.
    var isOffering = true
    /// The number of the newest view that is on disk.
    var heldNumber: UInt64 = 0
    /// When a newer view comes into force although it is not on disk yet.
    var patienceDeadline = Instant.never
    public internal(set) var seesMajority = false
    /// When the next `tick` is due.
    public private(set) var nextDeadline = Instant.never
    var effects: [ViewEffect] = []

    /// - Parameter stored: the record from the state directory. If there was no readable record, a
    ///   new one with a random disk id.
    public init(_ configuration: SWIMConfiguration, stored: Promises, now: Instant) {
        self.configuration = configuration
        disk = stored.disk
        singleNode = configuration.isToJoin ? SingleNodeState(stored, of: configuration.id) : nil
        view = singleNode == nil ? stored.view : nil
        voter = singleNode == nil ? stored.voter : Voter(number: 1)
        evidence = Evidence(
            own: configuration.id, timing: configuration.timing,
            founders: stored.view == nil ? configuration.founders : 0, now: now)
        // The stored view may be the one that removed this node from the voters.
        isHandingOver = view != nil && !isVoter
        isOffering = !configuration.isLaunched || isVoter
    }

    /// Whether the view in force is not on disk. After a crash, the node could then start with an
    /// older one.
    public var isAheadOfDisk: Bool { installed.map { $0.number > heldNumber } ?? false }

    /// Whether this node is a voter of the newest view that it knows.
    public var isVoter: Bool { view?.voters.contains(me) ?? false }

    var me: VoterID { VoterID(node: configuration.id, disk: disk) }
    var number: UInt64 { view?.number ?? 0 }
    var lineage: UInt64 { view?.lineage ?? UInt64(configuration.founders) }
    var timing: ViewTiming { configuration.timing }

    public mutating func handle(
        _ event: ViewEvent, now: Instant, using generator: inout some RandomNumberGenerator
    ) -> [ViewEffect] {
        switch event {
        case .start:
            gossipDeadline = now
            expectServers(now: now)
            if let view {
                heldNumber = view.number
                install(view)
            }
            awaitReunion(from: now)
        case .tick:
            break
        case .member(let member, let heard):
            evidence.note(member, heard: heard, now: now)
            isPlanStale = true
        case .heard(let id):
            evidence.heard(id, now: now)
            if evidence.isPresent(id) { return [] }
            isPlanStale = true
        case .refused(let id):
            evidence.refused(id, now: now)
            isPlanStale = true
        case .forgotten(let id):
            evidence.drop(id)
            expectServers(now: now)
        case .dismiss(let id):
            evidence.dismiss(id, instance: view?.server(id)?.instance ?? 0)
            isPlanStale = true
        case .ended(let ids):
            for id in ids where !evidence.isPresent(id) {
                evidence.dismiss(id, instance: view?.server(id)?.instance ?? 0)
            }
            isPlanStale = true
            refound(without: ids, now: now, using: &generator)
        case .message(let message, let source):
            receive(message, from: source, now: now, using: &generator)
        case .seeds(let addresses, let areAll):
            seeds = addresses
            if !areAll {
                singleNode?.deadline = .never
            } else if singleNode?.deadline == .never {
                awaitReunion(from: now)
            }
        case .newer(let newer, let source):
            ask(source, for: newer, now: now)
        case .persisted(let token):
            release(through: token, now: now, using: &generator)
        case .persistFailed:
            fallSilent()
        }
        if let singleNode, now >= singleNode.deadline { goOnAlone(now: now) }
        if now >= patienceDeadline, let view { install(view) }
        settle(now: now, using: &generator)
        nextDeadline = min(
            evidenceDeadline, proposalDeadline, resendDeadline, gossipDeadline, handoverDeadline,
            patienceDeadline, singleNode?.deadline ?? .never)
        defer { effects = [] }
        return effects
    }

    /// Adopts an agreed view if it is newer and belongs to the same cluster.
    mutating func learn(_ newer: View, now: Instant) {
        guard newer.number > number, view == nil || newer.lineage == lineage else { return }
        follow(newer, now: now)
    }

    /// Replaces the current view by `newer` without checking number or lineage.
    mutating func follow(_ newer: View, now: Instant) {
        // Only the view that removes this node from the voters needs a handover: the voters that
        // decide a later view have that one on disk. Before the first view, all founders are
        // voters.
        let wasVoter = isVoter || view == nil && configuration.founders > 0
        if view == nil { evidence.noteFounding(now: now) }
        singleNode = nil
        view = newer
        isHandingOver = wasVoter && !isVoter
        holders = Holders()
        voter = Voter(number: newer.number + 1)
        proposer = nil
        resendDeadline = .never
        wantedSince = nil
        notBefore = now
        rejections = 0
        expectServers(now: now)
        patienceDeadline = min(patienceDeadline, now.advanced(by: timing.patience))
        write(then: .install(newer))
    }

    mutating func send(_ body: ViewMessage.Body, to target: NodeID) {
        effects.append(.send(ViewMessage(lineage: lineage, body), to: target))
    }

    mutating func expectServers(now: Instant) {
        evidence.expect(
            (view?.servers.map(\.id) ?? []) + (view?.voters.members.map(\.node) ?? []), now: now)
        isPlanStale = true
    }

    /// Requests a newer view, at most once per `ViewTiming.backoff` for each number.
    private mutating func ask(_ source: NodeID, for newer: UInt64, now: Instant) {
        guard newer > number, newer > asked.number || now >= asked.at.advanced(by: timing.backoff)
        else {
            return
        }
        asked = (newer, now)
        send(.have(heldNumber), to: source)
    }
}
