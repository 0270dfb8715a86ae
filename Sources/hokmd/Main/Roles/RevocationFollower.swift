import Gateway
import Gossip
import JSON
import Link
import NIOCore
import NIOPosix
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

    /// The answer to the query `revoked`.
    struct Receipt: Codable {
        /// That of `Authenticator`. Only a balancer has one.
        var latestIssue: UInt64?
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

    /// Answers the query `revoked` when the user has left this node's tables and its queue.
    func receive(_ query: NodeQuery, hasUnsentFiles: Bool) async -> NodeAnswer {
        guard let revocation = Revocation(query) else { return .refused(.invalid, "no revocation") }
        if revocation.isErasureMark { return await beginErasure(hasUnsentFiles: hasUnsentFiles) }
        await add([revocation])
        let now = UInt64(clamping: SystemClock.seconds)
        let latest = state.withLock { $0.authenticator?.latestIssue(at: now) }
        return .json(Receipt(latestIssue: latest).encodedJSON)
    }

    private func beginErasure(hasUnsentFiles: Bool) async -> NodeAnswer {
        // Those results would bring the user back.
        guard !hasUnsentFiles else {
            return .refused(.conflict, "\(queries.name) still adds the results of a former file")
        }
        do { try await discardFormerCopies(before: nil) } catch {
            return .refused(.conflict, "\(queries.name) can't delete its former files: \(error)")
        }
        return .json(Array("{}".utf8))
    }

    private func discardFormerCopies(before mark: Revocation?) async throws {
        try await NIOThreadPool.singleton.runIfActive {
            try self.formerCopies.withLock { try $0?.discard(before: mark) }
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
                let (store, mark) = state.withLock { ($0.store, $0.erasure) }
                if isComplete, let mark {
                    // The next round repeats these after a failure.
                    try? await discardFormerCopies(before: mark)
                    try? await store?.discardSpareFile(before: mark, in: snapshot)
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
                let answer = try? await queries.ask(
                    primary, last.query(.revocations), within: .seconds(1)),
                let page = try? [Revocation](json: answer.json)
            else { return false }
            if let mark = page.last(where: \.isErasureMark) { state.withLock { $0.erasure = mark } }
            await add(page.filter { !$0.isErasureMark })
            last = page.last ?? last
            if page.count < UserActions.revocationsPerPage { return true }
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

extension Revocation {
    init?(_ query: NodeQuery) {
        let numbers = ["user", "time", "stored"].compactMap {
            query.parameters[$0].flatMap { Int64($0) }
        }
        guard numbers.count == 3 else { return nil }
        self.init(
            user: UInt64(clamping: numbers[0]), time: UInt64(clamping: numbers[1]),
            storedAt: StoreTime(milliseconds: numbers[2]))
    }

    func query(_ topic: NodeQuery.Topic) -> NodeQuery {
        NodeQuery(
            topic, ["user": "\(user)", "time": "\(time)", "stored": "\(storedAt.milliseconds)"])
    }
}
