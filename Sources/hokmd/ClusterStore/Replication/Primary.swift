internal import Core
internal import DequeModule
internal import Game
internal import Gossip
internal import Ledger
internal import Link

/// The store's primary in one view (PacificA, Lin et al. 2008; docs/decisions/store.md).
///
/// It first *settles*: it asks the replicas for their positions, and yields if another one has the
/// newest disk. It then commits a batch without commands, after which no former primary can commit.
/// From then on it has one batch at a time, which commits when every listed replica has synced it.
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

    var replicas: ReplicaSet
    private var phase = Phase.settling
    /// When the phase began.
    private(set) var since: Milliseconds
    private var queue: Deque<Request> = []
    /// When the next batch is due.
    private var dueAt = Milliseconds.min
    private var notBefore = Milliseconds.min
    private var reviewAt = Milliseconds.min
    /// Whether the first batch has committed.
    private var isEstablished = false

    /// Under load this shares one `fsync` among the ends of many hands. Players don't notice it.
    private static let batchInterval: Milliseconds = 20
    private static let commandsPerBatchMax = 512
    private static let retryAfter: Milliseconds = 500

    init(_ list: StoreView, in view: View, _ turn: StoreTurn) {
        (replicas, since) = (ReplicaSet(list, in: view, turn.roster), turn.now)
    }

    /// Whether it takes commands. The voters may drop founders, so these commit nothing that counts.
    var isServing: Bool {
        isEstablished && replicas.list.replicas.count >= replicas.list.minimum
            && replicas.list.replicas[0].state != .founding
    }

    var isIdle: Bool { if case .idle = phase { true } else { false } }
    var hasCommands: Bool { !queue.isEmpty || !isIdle }

    var deadline: Milliseconds {
        if case .resigning = phase { return .max }
        let next = isIdle && isServing && !replicas.awaitsLearner ? max(dueAt, notBefore) : .max
        return min(next, reviewAt, replicas.deadline ?? .max)
    }

    /// The disks that hold the store up.
    func awaited(in turn: StoreTurn) -> [NodeID] {
        replicas.batch == nil
            ? replicas.settlement(turn.roster).awaited(after: turn.now - since) : replicas.missing
    }

    // MARK: Events

    mutating func add(_ request: Request) {
        queue.append(request)
        dueAt = min(dueAt, request.command.isUrgent ? .min : since + Self.batchInterval)
    }

    /// Call this when a request to the site has ended.
    mutating func wake() { dueAt = .min }

    /// The server sends its present state on the next link, after which no older one may be stored.
    mutating func linkDown(_ link: LinkID) { queue.removeAll { $0.link == link } }

    /// Call this when members or links have changed.
    mutating func requestReview() { reviewAt = .min }

    mutating func answered(
        _ ticket: UInt64, by peer: ServerInstance, with progress: ReplicaProgress?,
        in turn: inout StoreTurn
    ) {
        replicas.answered(ticket, by: peer, with: progress, in: &turn)
    }

    mutating func finished(_ result: DiskResult, in turn: inout StoreTurn) {
        replicas.finished(result, in: &turn)
        if result.value == .moved { (phase, isEstablished) = (.resigning, false) }
        guard case .preparing(result.ticket, let requests, let outcomes) = phase else { return }
        guard case .prepared(let prepared) = result.value else {
            requeue(requests, in: turn)
            (dueAt, notBefore) = (.min, turn.now + Self.retryAfter)
            return phase = replicas.batch == nil ? .settling : .idle
        }
        dueAt = min(dueAt, turn.now + prepared.idleTime)
        requeue(requests.dropFirst(prepared.replies.count), in: turn)
        if prepared.batch != nil || !prepared.replies.isEmpty {
            replicas.beginRound(with: prepared.batch, in: &turn)
            // The settlement has asked all disks, but only the chosen ones get batches.
            if !isEstablished { replicas.review(isLate: false, in: &turn) }
        }
        (phase, since) = (
            .committing(Array(zip(requests, prepared.replies)), outcomes: outcomes), turn.now
        )
    }

    private mutating func requeue(_ requests: some Collection<Request>, in turn: StoreTurn) {
        guard !requests.isEmpty else { return }
        queue.prepend(contentsOf: requests.filter { $0.link.map(turn.links.has) ?? true })
        dueAt = .min
    }

    // MARK: The end of a turn

    mutating func advance(in turn: inout StoreTurn) {
        if case .settling = phase { settle(in: &turn) }
        if case .resigning = phase { return replicas.yield(to: turn.own.id, in: &turn) }
        if case .committing(let replies, let outcomes) = phase, replicas.missing.isEmpty {
            for (request, reply) in replies { turn.reply(reply, to: request) }
            turn.outcomes.removeFirst(outcomes)
            if !isEstablished { requestReview() }
            (phase, isEstablished) = (.idle, true)
        }
        replicas.advance(in: &turn)
        if reviewAt <= turn.now || replicas.isChanging || turn.health.hasFailures {
            review(in: &turn)
        }
        if isIdle, isServing, max(dueAt, notBefore) <= turn.now, !replicas.awaitsLearner {
            let requests = Array(queue.prefix(Self.commandsPerBatchMax))
            queue.removeFirst(requests.count)
            prepare(requests, turn.outcomes, after: replicas.batch?.position, in: &turn)
        }
    }

    private mutating func review(in turn: inout StoreTurn) {
        // No replica is late while no server relays its calls.
        if turn.links.servers.isEmpty { since = turn.now }
        replicas.review(isLate: !isIdle && since + Follower.patience <= turn.now, in: &turn)
        replicas.advance(in: &turn)
        if reviewAt <= turn.now { reviewAt = turn.now + Follower.patience / 2 }
        // Without its disk, this node can't even bring the others to its position.
        guard replicas.batch == nil, turn.health.isOwnDiskDown,
            let other = replicas.list.replicas.dropFirst().first(where: {
                replicas.answers[$0.node] != nil
            }),
            since + Follower.patience <= turn.now
        else { return }
        replicas.yield(to: other.node, in: &turn)
    }

    private mutating func settle(in turn: inout StoreTurn) {
        let (answers, view) = (replicas.answers, replicas.view)
        guard notBefore <= turn.now, !replicas.hasFoundRollback,
            let newest = replicas.settlement(turn.roster).newest(after: turn.now - since)
        else {
            if since + Follower.patience <= turn.now { replicas.distrustBrokenDisks(in: &turn) }
            return
        }
        guard newest == turn.own.id else { return replicas.yield(to: newest, in: &turn) }
        let base = answers[newest]?.position
        let floor = replicas.list.floor
        guard base.map({ $0.reaches(floor, in: view.lineage) }) ?? true else {
            let start = StorePosition(
                lineage: view.lineage, view: floor.view, number: floor.number, stamp: 0)
            return replicas.replaceOwnDisk(at: start, in: &turn)
        }
        prepare([], [], after: base, in: &turn)
    }

    private mutating func prepare(
        _ requests: [Request], _ outcomes: [BatchProposal.Outcome], after base: StorePosition?,
        in turn: inout StoreTurn
    ) {
        let view = replicas.view
        let position = StorePosition(
            lineage: view.lineage, view: view.number, number: (base?.number ?? 0) + 1,
            stamp: turn.stamp)
        let proposal = BatchProposal(
            view: view, base: base, position: position, commands: requests.map(\.command),
            outcomes: outcomes, hasWebhook: turn.roster.hasWebhook)
        phase = .preparing(ticket: turn.run(.prepare(proposal)), requests, outcomes: outcomes.count)
        if isEstablished { since = turn.now }
        dueAt = queue.isEmpty ? .max : .min
    }
}
