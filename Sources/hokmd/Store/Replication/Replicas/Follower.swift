internal import ClusterModel
internal import Core
internal import StoreMessages

/// The primary's state for one disk that it writes to, which may be its own. At most one call to that disk is in
/// progress.
struct Follower {
    private enum Step {
        case idle
        /// The primary's disk reads the next update.
        case reading(ticket: UInt64)
        case calling(ReplicaCall, since: Instant, repeats: Int)
        case pausing(until: Instant)
    }

    /// Only this process's answers count: another one may have another disk.
    let peer: ServerInstance
    private var step = Step.idle
    /// Nil before the first answer, and after a failure.
    private(set) var progress: ReplicaProgress?
    /// The ticket of the latest call that was answered.
    private(set) var confirmed: UInt64 = 0
    /// Whether the disk lacks no more than a batch or two.
    private(set) var isClose = false
    /// Whether a call has failed since the disk last took an update.
    private(set) var hasFailed = false

    /// A disk that takes longer for a call counts as failed.
    static let patience = Duration.seconds(1)
    /// A call is repeated through another server, and after a failure.
    private static let repeatInterval = Duration.milliseconds(500)

    init(_ peer: ServerInstance) { self.peer = peer }

    var deadline: Instant? {
        switch step {
        case .idle, .reading: nil
        case .calling(_, let since, let repeats):
            since + Self.repeatInterval * (repeats + 1)
        case .pausing(let until): until
        }
    }

    func isAt(_ position: StorePosition) -> Bool { progress?.disk.position == position }

    /// Takes the next step towards the latest batch.
    ///
    /// - Parameters:
    ///   - batch: nil while the primary only needs the progress.
    ///   - ticket: the disk must answer a later call than this.
    ///   - source: the position of the primary's disk.
    mutating func advance(
        to batch: StoreBatch?, after ticket: UInt64, source: StorePosition?,
        in turn: inout StoreTurn
    ) {
        switch step {
        case .calling(let call, let since, let repeats) where turn.now.hasReached(deadline):
            if turn.now - since >= Self.patience {
                turn.health.recordTimeout(of: peer, now: turn.now)
            }
            let next = max(repeats + 1, Int((turn.now - since) / Self.repeatInterval))
            step = .calling(call, since: since, repeats: next)
            return turn.send(.call(call), to: peer.id, attempt: next)
        case .pausing(let until) where until <= turn.now: step = .idle
        case .calling, .pausing, .reading: return
        case .idle: break
        }
        guard let progress else { return call(nil, in: &turn) }
        guard let batch, !isAt(batch.position) else {
            return confirmed > ticket ? () : call(nil, in: &turn)
        }
        if progress.disk.position == batch.base {
            isClose = true
            call(ReplicaUpdate(expected: progress, step: .append([batch])), in: &turn)
        } else if source != nil || batch.base != nil {
            step = .reading(
                ticket: turn.run(.read(for: progress, at: [batch.base, batch.position])))
        }
    }

    /// Sends the running call again, because there is a new way to the node.
    func repeatCall(in turn: inout StoreTurn) {
        if case .calling(let call, _, _) = step { turn.send(.call(call), to: peer.id) }
    }

    mutating func call(_ update: ReplicaUpdate?, in turn: inout StoreTurn) {
        let call = ReplicaCall(
            ticket: turn.nextTicket(), lineage: turn.lineage, view: turn.view, update: update)
        step = .calling(call, since: turn.now, repeats: 0)
        turn.send(.call(call), to: peer.id)
    }

    mutating func answered(_ ticket: UInt64, with newer: ReplicaProgress?, in turn: inout StoreTurn)
    {
        guard case .calling(let call, _, _) = step, call.ticket == ticket else { return }
        turn.health.recordAnswer(of: peer)
        progress = newer
        hasFailed = newer == nil || hasFailed && call.update == nil
        guard newer == nil else {
            step = .idle
            confirmed = ticket
            return
        }
        turn.health.recordFailure(of: peer, now: turn.now)
        step = .pausing(until: turn.now + Self.repeatInterval)
    }

    mutating func finished(_ result: DiskResult, in turn: inout StoreTurn) {
        guard case .reading(result.ticket) = step else { return }
        guard case .read(let update) = result.value else {
            step = .pausing(until: turn.now + Self.repeatInterval)
            return
        }
        if case .append(let batches)? = update?.step {
            isClose = batches.reduce(0) { $0 + $1.byteCount } < StoreBatch.bytesMax
        } else {
            isClose = false
        }
        call(update, in: &turn)
    }
}
