import Calls
import Gateway
import Gossip
import NIOCore
import NIOPosix
import NodeAdmin
import Platform
import PlayerProtocol
import Rooms
import StoreMessages
import StoreRuntime
import StoreSQLite
import Synchronization

/// Keeps this node's copy of the store's revocations, for its rooms and for its check of tokens.
///
/// The node that takes a site's request tells all others at once. Each node also asks the store regularly, so
/// one that has just started, or was out of reach, gets them too.
final class RevocationFollower: Sendable {
    private struct State {
        var list = Revocations()
        /// Whether rooms let signed users in.
        var isLoaded = false
        var rooms: RoomsService?
        var authenticator: Authenticator?
        var store: StoreService?
        var erasure: Revocation?
    }

    private let queries: NodeQueries
    private let state = Mutex(State())
    /// Nil without a state directory.
    private let formerCopies: Mutex<FormerCopies?>

    private static let beforeAll = StoreTime(milliseconds: -1)
    private static let interval = Duration.seconds(5)
    /// Before the first answer: the short pause holds while users wait for it, and the long one afterwards.
    private static let retryAfter = (
        short: TimeAmount.milliseconds(50), long: TimeAmount.milliseconds(250)
    )
    /// So long after the server has entered a view, users may play although the store does not answer. No match
    /// with a stake begins then, and a user who was removed loses the seat as soon as the store is back.
    private static let loadingMax = Duration.seconds(5)

    init(_ queries: NodeQueries, stateFolder: String?) {
        self.queries = queries
        formerCopies = Mutex(stateFolder.map(FormerCopies.init))
    }

    func attach(_ rooms: RoomsService) async { await update { $0.rooms = rooms } }
    func attach(_ store: StoreService) { state.withLock { $0.store = store } }
    func attach(_ authenticator: Authenticator) async {
        await update { $0.authenticator = authenticator }
    }

    /// Returns when the user has left this node's tables and its queue.
    ///
    /// - Returns: the `latestIssue` of this node's `Authenticator`.
    func receive(_ revocation: Revocation, hasUnsentFiles: Bool) async throws(AdminRefusal)
        -> UInt64?
    {
        guard !revocation.isErasureRecord else {
            try await beginErasure(hasUnsentFiles: hasUnsentFiles)
            return nil
        }
        await add([revocation])
        let now = UInt64(clamping: SystemClock.seconds)
        return state.withLock { $0.authenticator?.latestIssue(at: now) }
    }

    private func beginErasure(hasUnsentFiles: Bool) async throws(AdminRefusal) {
        // Those results would bring the user back.
        guard !hasUnsentFiles else {
            throw .conflict("\(queries.name) still adds the results of a former file")
        }
        do { try await discardFormerCopies(before: nil) } catch {
            throw .conflict("\(queries.name) can't delete its former files: \(error)")
        }
    }

    private func discardFormerCopies(before erasure: Revocation?) async throws {
        try await NIOThreadPool.singleton.runIfActive {
            try self.formerCopies.withLock { try $0?.discard(before: erasure) }
        }
    }

    func run() async {
        let gossip = queries.gossip
        var end = ContinuousClock.now + Self.loadingMax
        var hasAnswer = false
        var last = Revocation(user: 0, time: 0, storedAt: Self.beforeAll)
        var source: UInt64?
        while !Task.isCancelled {
            let snapshot = gossip.snapshot
            let own = snapshot.own
            if own.metadata.modes.contains(.server),
                snapshot.view?.server(own.id)?.instance != own.instance
            {
                end = .now + Self.loadingMax
            }
            var isComplete = snapshot.view?.store?.replicas.isEmpty == true
            if !isComplete, let primary = snapshot.presentReplicas.first {
                // The clock of a recovered store may be behind.
                if exchange(&source, with: primary.instance) != primary.instance {
                    last.storedAt = Self.beforeAll
                }
                isComplete = await read(from: primary, after: &last)
                let (store, erasure) = state.withLock { ($0.store, $0.erasure) }
                if isComplete, let erasure {
                    // The next round repeats these after a failure.
                    try? await discardFormerCopies(before: erasure)
                    try? await store?.discardSpareFile(before: erasure, in: snapshot)
                }
            }
            let wasLoaded = state.withLock { $0.isLoaded }
            if !wasLoaded, isComplete || end <= .now { await update { $0.isLoaded = true } }
            hasAnswer = hasAnswer || isComplete
            let retry = wasLoaded ? Self.retryAfter.long : Self.retryAfter.short
            let pause = hasAnswer ? gossip.timeScale.amount(Self.interval) : retry
            try? await gossip.eventLoop.scheduleTask(in: pause) {}.futureResult.get()
        }
    }

    /// - Returns: whether this node has all revocations now.
    private func read(
        from primary: ClusterMember, after last: inout Revocation
    )
        async -> Bool
    {
        // A later batch may have the same time.
        last.user = 0
        while true {
            guard
                let page = try? await queries.ask(
                    primary, ListRevocations(last), within: .seconds(1))
            else { return false }
            if let erasure = page.last(where: \.isErasureRecord) {
                state.withLock { $0.erasure = erasure }
            }
            await add(page.filter { !$0.isErasureRecord })
            last = page.last ?? last
            if page.count < ListRevocations.pageSize { return true }
        }
    }

    private func add(_ revocations: [Revocation]) async {
        let isNew = state.withLock { state in
            revocations.count { state.list.add($0.user, until: $0.time) } > 0
        }
        if isNew { await update { _ in } }
    }

    /// The lock keeps the lists in their order on the way to the rooms.
    private func update(_ change: (inout State) -> Void) async {
        let applied = state.withLock { state in
            change(&state)
            state.authenticator?.revocations = state.list
            return state.rooms?.use(state.isLoaded ? state.list : nil)
        }
        try? await applied?.get()
    }
}
