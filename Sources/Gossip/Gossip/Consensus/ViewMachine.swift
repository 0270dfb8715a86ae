public import Core

/// One node's part in the agreement on views: it learns views, votes on them and proposes them.
///
/// The voters of view n decide view n + 1 by single-decree Paxos. The nodes that found the cluster
/// decide the first view. `ViewRules` has what must be true of a view.
///
/// The machine does no I/O. `handle` takes an event and returns the effects for the shell to carry
/// out. The shell must send a `tick` at `nextDeadline`.
public struct ViewMachine: Sendable {
    /// The settings of a node's view machine.
    public struct Configuration: Sendable {
        public var id: NodeID
        /// How many nodes found the cluster together: 1 if this node starts a cluster alone, 0 if
        /// it joins one. It must be more than half of all nodes that are started together.
        public var founders: Int
        /// Whether this node is configured to join other nodes. If so, it searches for their
        /// cluster before it continues one of its own.
        public var hasSeeds = false
        /// Whether a scaler launched this node (`LaunchedServer`).
        public var isLaunched = false
        public var timing = ViewTiming()

        public init(id: NodeID, founders: Int) {
            self.id = id
            self.founders = founders
        }
    }

    /// The view that this node would propose next, as `ViewPlan` last computed it.
    struct CachedPlan: Sendable {
        var view: View?
        /// The requested change that `view` contains.
        var change: StoreChange?
        /// Whether the evidence or the current view has changed since.
        var isStale = true
        /// When the evidence changes without any new event.
        var deadline = Instant.never
    }

    let configuration: Configuration
    let disk: UInt64
    var evidence: Evidence
    var effects: [ViewEffect] = []
    /// When the next `tick` is due.
    public private(set) var nextDeadline = Instant.never

    // Learning
    /// The newest view that this node knows. It may not be on disk yet.
    var view: View?
    /// The view that is in force on this node.
    public internal(set) var installed: View?
    var search: ClusterSearch
    var viewGossip = ViewGossip()
    var writes = PendingWrites()

    // Voting
    var voter: Voter
    var confirmations = ViewConfirmations(areAwaited: false)
    /// Whether this node may become or remain a voter.
    var isOffering = true
    public internal(set) var seesMajority = false

    // Proposing
    var plan = CachedPlan()
    var schedule = ProposalSchedule()
    var proposer: Proposer?

    var recovery: RecoveryState
    var storeChanges = PendingStoreChanges()

    /// - Parameter stored: the record from the state directory. If there was no readable record, a
    ///   new one with a random disk id.
    public init(_ configuration: Configuration, stored: Promises, now: Instant) {
        self.configuration = configuration
        disk = stored.disk
        recovery = RecoveryState(stalledSince: now)
        let singleNode =
            configuration.hasSeeds ? SingleNodeState(stored, of: configuration.id) : nil
        search = ClusterSearch(singleNode: singleNode, duration: configuration.timing.clusterSearch)
        view = singleNode == nil ? stored.view : nil
        voter = singleNode == nil ? stored.voter : Voter(number: 1)
        evidence = Evidence(
            own: configuration.id, timing: configuration.timing,
            founders: stored.view == nil ? configuration.founders : 0, now: now)
        // The stored view may be the one that removed this node from the voters.
        confirmations.areAwaited = view != nil && !isVoter
        isOffering = !configuration.isLaunched || isVoter
    }

    /// Whether the view in force is not on disk. After a crash, the node could then start with an
    /// older one.
    public var isAheadOfDisk: Bool { installed.map { $0.number > writes.storedNumber } ?? false }

    /// Whether this node is a voter of the newest view that it knows.
    public var isVoter: Bool { view?.voters.contains(voterID) ?? false }

    /// Whether the next view may need this node. It does if the node is a voter, or if a view that
    /// removed its vote may not be known to enough of the other voters. The node should not leave
    /// before this is false.
    public var isNeeded: Bool { isVoter || confirmations.areAwaited }

    /// While the last nodes with a state directory are stopping: whether votes may still move to
    /// them, and need this node for that. Otherwise nil.
    func isNeededForStop(now: Instant) -> Bool? {
        guard let view else { return nil }
        let selection = VoterSelection(evidence: evidence, now: now)
        let present = evidence.present
        let desired = selection.desired(after: view, of: present)
        let stop = PlannedStop(evidence: evidence)
        guard desired.contains(where: stop.isStopping) else {
            // The nodes without a state directory may be told to stop a moment after this one.
            let isLast =
                !desired.isEmpty && !isVotingDisabled && stop.isLastDurable(voterID, of: present)
            return isLast && seesMajority ? true : nil
        }
        guard seesMajority else { return false }
        guard isVoter || desired.contains(voterID) else { return confirmations.areAwaited }
        return !view.voters.isQuorum(stop.isDurable)
            || selection.step(after: view, of: present) != nil
    }

    /// The disk id that the node's metadata must contain; 0 while the node does not offer its vote.
    public var offeredDisk: UInt64 { isOffering && !isVotingDisabled ? disk : 0 }

    /// After its disk has failed, the node sends nothing that would bind it, and follows the other
    /// nodes' views like a node without a state directory.
    var isVotingDisabled: Bool { writes.hasFailed }
    var voterID: VoterID { VoterID(node: configuration.id, disk: disk) }
    var number: UInt64 { view?.number ?? 0 }
    var lineage: UInt64 { view?.lineage ?? UInt64(configuration.founders) }
    var timing: ViewTiming { configuration.timing }

    public mutating func handle(
        _ event: ViewEvent, now: Instant, using generator: inout some RandomNumberGenerator
    ) -> [ViewEffect] {
        guard !recovery.isFenced else { return [] }
        defer { effects = [] }
        if nextDeadline < now, nextDeadline.duration(to: now) > timing.lateness {
            evidence.discount(since: nextDeadline, now: now)
            writes.resetClock()
            nextDeadline = now
        }
        switch event {
        case .start:
            viewGossip.deadline = now
            expectServers(now: now)
            if let view {
                writes.storedNumber = view.number
                install(view)
            }
            search.start(now: now)
        case .tick:
            break
        case .member(let member, let receivedAt):
            evidence.update(member, receivedAt: receivedAt, now: now)
            plan.isStale = true
            if member.status == .alive {
                sendView(to: member.id, ifSuperseding: member.metadata.lineage)
            }
        case .confirmAlive(let id):
            evidence.confirmAlive(id, now: now)
            if evidence.isPresent(id) { return [] }
            plan.isStale = true
        case .refused(let id):
            evidence.refused(id, now: now)
            plan.isStale = true
        case .forgotten(let id):
            evidence.drop(id)
            expectServers(now: now)
        case .dismiss(let id):
            evidence.dismiss(id, instance: view?.instance(of: id) ?? 0)
            plan.isStale = true
        case .ended(let ids):
            for id in ids where !evidence.isPresent(id) {
                evidence.dismiss(id, instance: view?.instance(of: id) ?? 0)
            }
            plan.isStale = true
            refound(without: ids, now: now, using: &generator)
        case .recover(let lost):
            startRecovery(without: lost, now: now, using: &generator)
        case .replicas(let request):
            submit(request, now: now)
        case .fence(let request):
            for id in electors { reply(.fence(request), id, now, &generator) }
        case .message(let message, let source):
            receive(message, from: source, now: now, using: &generator)
        case .seeds(let addresses, let areAll):
            search.setSeeds(addresses, areAll: areAll, now: now)
        case .newer(let newer, let source):
            if newer > number, viewGossip.mayRequest(newer, interval: timing.backoff, now: now) {
                send(.have(writes.storedNumber), to: source)
            }
        case .persisted(let token):
            for write in writes.complete(through: token, now: now) {
                writes.lastStored = write.record
                carryOut(write.action, now: now, using: &generator)
            }
        case .persistFailed:
            disableVoting()
        }
        guard !recovery.isFenced else {
            nextDeadline = .never
            return effects
        }
        if now >= search.deadline { resumeSingleNodeCluster(now: now) }
        if now >= writes.installDeadline, let view { install(view) }
        runDueActions(now: now, using: &generator)
        writes.startClock(now: now)
        nextDeadline = min(
            plan.deadline, schedule.deadline, proposer?.resendDeadline ?? .never,
            viewGossip.deadline, confirmations.deadline,
            writes.installDeadline, search.deadline, recovery.deadline, storeChanges.deadline)
        return effects
    }

    /// Carries out everything that is due at `now`.
    private mutating func runDueActions(
        now: Instant, using generator: inout some RandomNumberGenerator
    ) {
        advanceRecovery(now: now)
        advanceStoreChanges(now: now)
        updateMajority(now: now)
        if now >= plan.deadline { plan.isStale = true }
        if plan.isStale { makePlan(now: now, using: &generator) }
        propose(now: now, using: &generator)
        passOnLastView(now: now)
        if let proposer, now >= proposer.resendDeadline {
            self.proposer?.repeats += 1
            let missing = electors.filter { !proposer.answered.contains($0) }
            sendRequest(to: missing, now: now, using: &generator)
        }
        if now >= viewGossip.deadline { gossip(now: now, using: &generator) }
    }

    private mutating func receive(
        _ message: ViewMessage, from source: NodeID, now: Instant,
        using generator: inout some RandomNumberGenerator
    ) {
        guard source != configuration.id else { return }
        let isFounded = message.lineage >= GossipLimits.lineageMin
        if message.lineage == search.singleNode?.view.lineage { resumeSingleNodeCluster(now: now) }
        if let view {
            if !isFounded {
                send(.chosen(view), to: source)
                return
            }
            guard message.lineage == view.lineage else {
                return receiveForeign(message, from: source, now: now)
            }
        } else if isFounded, !search.mayJoin(message.lineage, evidence: evidence) {
            return
        }
        switch message.body {
        case .have(let other):
            if let view, other < number {
                send(.chosen(view), to: source)
                resendRequest(source)
            }
            if other > number { send(.have(writes.storedNumber), to: source) }
            if view != nil, other >= number {
                confirmations.recordConfirmation(by: source, now: now)
            }
        case .chosen(let newer):
            guard isFounded, newer.lineage == message.lineage else { return }
            learn(newer, now: now)
            // The sender may be waiting for a confirmation that this node has the view on disk.
            if writes.storedNumber >= newer.number, !isVotingDisabled {
                send(.have(writes.storedNumber), to: source)
            }
        case .prepare, .promise, .accept, .accepted, .outbid, .disagree, .recover, .recoveryAnswer,
            .change, .prepareChange, .ended, .fence:
            guard message.lineage == lineage else { return }
            deliver(message.body, from: source, now: now, using: &generator)
        }
    }

    mutating func send(_ body: ViewMessage.Body, to target: NodeID) {
        effects.append(.send(ViewMessage(lineage: lineage, body), to: target))
    }

    // MARK: Writing to disk

    /// Writes the current state to disk, and carries out `action` once it is there.
    mutating func write(then action: PendingWrites.Action) {
        guard !isVotingDisabled else {
            if case .install(let view) = action { install(view) }
            return
        }
        let record = Promises(disk: disk, view: view, voter: voter)
        if let stored = writes.lastStored, stored.view?.lineage == view?.lineage {
            precondition(voter.keepsPromises(of: stored.voter), "a voter's ballot never falls")
        }
        guard !writes.attach(action, to: record) else { return }
        let token = writes.add(record, then: action)
        effects.append(.persist(record, token: token))
    }

    /// As above, but carries out `action` at once if the same record is on disk already. This
    /// happens when an answer is repeated.
    mutating func write(
        then action: PendingWrites.Action, now: Instant,
        using generator: inout some RandomNumberGenerator
    ) {
        let record = Promises(disk: disk, view: view, voter: voter)
        guard writes.isStored(record) else {
            write(then: action)
            return
        }
        carryOut(action, now: now, using: &generator)
    }

    private mutating func carryOut(
        _ action: PendingWrites.Action, now: Instant,
        using generator: inout some RandomNumberGenerator
    ) {
        switch action {
        case .send(let body, let target):
            yield(to: target, now: now)
            reply(body, target, now, &generator)
        case .install(let view):
            writes.storedNumber = view.number
            install(view)
        }
    }

    /// Handles a disk that failed. Votes that wait for the disk are discarded. Views that wait for
    /// it are put in force, because a server with an old view could not share rooms with any other
    /// server.
    private mutating func disableVoting() {
        proposer = nil
        if !isVotingDisabled { effects.append(.votingDisabled) }
        for entry in writes.fail() { write(then: entry.action) }
    }
}

/// Decides when a node sends its view number to other nodes, which reply if they have a newer view.
struct ViewGossip: Sendable {
    /// When the number is sent to a random member next.
    var deadline = Instant.never
    private var lastRequest: (number: UInt64, at: Instant) = (0, .origin)

    /// Allows one request per `interval` for each view number.
    mutating func mayRequest(_ number: UInt64, interval: Duration, now: Instant) -> Bool {
        guard number > lastRequest.number || now >= lastRequest.at.advanced(by: interval) else {
            return false
        }
        lastRequest = (number, now)
        return true
    }
}
