internal import ClusterModel
internal import Core
internal import DequeModule
internal import StoreMessages

/// The store's primary in one view (PacificA, Lin et al. 2008; docs/decisions/store.md).
///
/// It first *settles*: it asks the replicas for their positions, and yields if another one has the
/// newest disk. It then commits a batch without commands, after which no former primary can commit.
/// From then on it has one batch at a time, which commits when every listed replica has synced it.
/// With a `DatabaseTarget`, the database takes the place of the replicas' disks in all three steps.
///
/// Commands end with the view. So a former owner of a room changes nothing after the next owner has
/// read it, and the store compares no owners, epochs or revisions.
struct Primary {
    struct Request {
        /// Nil for a command of this node.
        let link: LinkID?
        let number: UInt64
        let command: StoreCommand
    }

    private enum Phase {
        case settling
        case idle
        case preparing(ticket: UInt64, [Request], outcomes: Int)
        case committing([(Request, StoreReply)], outcomes: Int)
        /// The disk has lost data. The next view settles again, and servers repeat their commands.
        case resigning
    }

    let view: View
    var target: any CommitTarget
    private var phase = Phase.settling
    /// When the phase began.
    private var since: Instant
    private var queue: Deque<Request> = []
    /// When the next batch is due.
    private var dueAt = Instant.longAgo
    private var notBefore = Instant.longAgo
    private var reviewAt = Instant.longAgo
    /// Whether the first batch has committed.
    private var isEstablished = false

    /// Under load this shares one `fsync` among the ends of many hands. Players don't notice it.
    private static let batchInterval = Duration.milliseconds(20)
    /// A batch costs each replica a sync and some pages, however few moves it has. So urgent commands wait for this
    /// time after a batch with several commands. In a quiet store they never wait.
    private static let busyInterval = Duration.milliseconds(6)
    private static let commandsPerBatchMax = 512
    private static let retryAfter = Duration.milliseconds(500)

    init(on target: any CommitTarget, in view: View, now: Instant) {
        self.target = target
        self.view = view
        since = now
    }

    /// Whether it takes commands.
    var isServing: Bool { isEstablished && target.allowsCommands }
    var isIdle: Bool { if case .idle = phase { true } else { false } }
    var hasCommands: Bool { !queue.isEmpty || !isIdle }

    var deadline: Instant {
        if case .resigning = phase { return .never }
        let next = isIdle && isServing && !target.awaitsLearner ? max(dueAt, notBefore) : .never
        return min(next, reviewAt, target.deadline ?? .never)
    }

    /// Nil unless the primary has been unable to commit for longer than a call may take.
    func stall(in turn: StoreTurn) -> StoreStall? {
        let waited = turn.now - since
        guard !(isServing && isIdle), waited >= Follower.patience else { return nil }
        var stall = target.stall(after: waited, in: turn)
        stall.failed = turn.health.failed
        stall.unlinked = (stall.awaited + stall.failed).filter {
            $0 != turn.own.id && !turn.links.reaches($0)
        }
        return stall
    }

    // MARK: Events

    mutating func add(_ request: Request) {
        queue.append(request)
        dueAt = min(dueAt, request.command.isUrgent ? .longAgo : since + Self.batchInterval)
    }

    /// Call this when a request to the site has ended.
    mutating func wake() { dueAt = .longAgo }

    /// The server sends its present state on the next link, after which no older one may be stored.
    mutating func linkDown(_ link: LinkID) { queue.removeAll { $0.link == link } }

    /// Call this when members or links have changed.
    mutating func requestReview() { reviewAt = .longAgo }

    mutating func answered(
        _ ticket: UInt64, by peer: ServerInstance, with progress: ReplicaProgress?,
        in turn: inout StoreTurn
    ) {
        target.answered(ticket, by: peer, with: progress, in: &turn)
    }

    mutating func finished(_ result: DiskResult, in turn: inout StoreTurn) {
        target.finished(result, in: &turn)
        if result.value == .moved {
            phase = .resigning
            isEstablished = false
        }
        guard case .preparing(result.ticket, let requests, let outcomes) = phase else { return }
        guard case .prepared(let prepared) = result.value else {
            requeue(requests, in: turn)
            dueAt = .longAgo
            notBefore = turn.now + Self.retryAfter
            phase = target.batch == nil ? .settling : .idle
            return
        }
        precondition(prepared.replies.count <= requests.count, "each reply has a command")
        if let batch = prepared.batch { requireSequence(of: batch) }
        dueAt = min(dueAt, turn.now + prepared.idleTime)
        requeue(requests.dropFirst(prepared.replies.count), in: turn)
        if prepared.batch != nil || !prepared.replies.isEmpty {
            target.beginRound(with: prepared.batch, in: &turn)
            // The settlement has asked all disks, but only the chosen ones get batches.
            if !isEstablished { target.review(isLate: false, in: &turn) }
        }
        phase = .committing(Array(zip(requests, prepared.replies)), outcomes: outcomes)
        since = turn.now
    }

    /// Stops the node before any disk gets a batch that would fork the store's history.
    private func requireSequence(of batch: StoreBatch) {
        precondition(
            batch.position.number == (batch.base?.number ?? 0) + 1,
            "a batch's number follows its base")
        precondition(batch.position.view == view.number, "a primary writes only in its own view")
        precondition(
            target.batch == nil || target.batch?.position == batch.base,
            "a batch builds on the primary's latest one")
    }

    private mutating func requeue(_ requests: some Collection<Request>, in turn: StoreTurn) {
        guard !requests.isEmpty else { return }
        queue.prepend(contentsOf: requests.filter { $0.link.map(turn.links.has) ?? true })
        dueAt = .longAgo
    }

    // MARK: The end of a turn

    mutating func advance(in turn: inout StoreTurn) {
        if case .settling = phase, notBefore <= turn.now,
            let base = target.settle(after: turn.now - since, in: &turn)
        {
            prepare([], [], after: base.position, in: &turn)
        }
        if case .resigning = phase { return target.requestView(endingImport: false, in: &turn) }
        if case .committing(let replies, let outcomes) = phase, target.missing.isEmpty {
            invariant(outcomes <= turn.outcomes.count, "an outcome stays until it has committed")
            for (request, reply) in replies { turn.reply(reply, to: request) }
            turn.outcomes.removeFirst(outcomes)
            if !isEstablished { requestReview() }
            phase = .idle
            isEstablished = true
        }
        target.advance(in: &turn)
        if reviewAt <= turn.now || target.isChanging || turn.health.hasFailures {
            review(in: &turn)
        }
        if isIdle, isServing, max(dueAt, notBefore) <= turn.now, !target.awaitsLearner {
            let requests = Array(queue.prefix(Self.commandsPerBatchMax))
            queue.removeFirst(requests.count)
            if requests.count > 1, queue.isEmpty { notBefore = turn.now + Self.busyInterval }
            prepare(requests, turn.outcomes, after: target.batch?.position, in: &turn)
        }
    }

    private mutating func review(in turn: inout StoreTurn) {
        // No replica is late while no server relays its calls.
        if turn.links.servers.isEmpty { since = turn.now }
        target.review(isLate: !isIdle && since + Follower.patience <= turn.now, in: &turn)
        target.advance(in: &turn)
        if reviewAt <= turn.now { reviewAt = turn.now + Follower.patience / 2 }
    }

    private mutating func prepare(
        _ requests: [Request], _ outcomes: [BatchProposal.Outcome], after base: StorePosition?,
        in turn: inout StoreTurn
    ) {
        invariant(isEstablished || requests.isEmpty, "no command runs before the first commit")
        invariant(target.batch == nil || isIdle, "a primary has one batch at a time")
        let position = StorePosition(
            lineage: view.lineage, view: view.number, number: (base?.number ?? 0) + 1,
            stamp: turn.stamp)
        var proposal = BatchProposal(
            view: view, base: base, position: position, commands: requests.map(\.command),
            outcomes: outcomes, hasWebhook: turn.roster.hasWebhook)
        proposal.isUnproven = target.mayLackCommits
        phase = .preparing(ticket: turn.run(.prepare(proposal)), requests, outcomes: outcomes.count)
        if isEstablished { since = turn.now }
        dueAt = queue.isEmpty ? .never : .longAgo
    }
}
