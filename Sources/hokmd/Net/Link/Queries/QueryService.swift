package import Core
internal import NIOCore
internal import Synchronization

/// Sends requests to other nodes and answers theirs, over the links of all hubs of this node. It
/// carries out the effects of a `QueryRouter`, and may be used on any thread.
package final class QueryService: Sendable {
    package typealias Handler = @Sendable (_ request: [UInt8]) async -> [UInt8]

    /// A hub's event loop, and the function that sends a frame there. The loop gets tasks only with
    /// the lock held, and so never after `detach`, when it may have ended.
    private struct Hub {
        let loop: any EventLoop
        let send: @Sendable (QueryFrame, LinkID) -> Void
    }

    private struct State {
        var router = QueryRouter()
        var hubs: [Int: Hub] = [:]
        var lastHub = 0
        var waiters: [UInt64: CheckedContinuation<Result<[UInt8], QueryFailure>, Never>] = [:]
        /// Nil while the node is starting.
        var handler: Handler?
    }

    private let state = Mutex(State())

    package init() {}

    /// Sets the function that answers the requests of other nodes.
    package func onRequest(_ handler: @escaping Handler) { state.withLock { $0.handler = handler } }

    /// Sends a request to another node and returns its answer.
    package func send(
        _ body: [UInt8], to node: NodeID, within time: Duration
    ) async throws(QueryFailure) -> [UInt8] {
        let result = await withCheckedContinuation { waiter in
            run { state in
                let (id, effects) = state.router.request(body, to: node, within: time)
                state.waiters[id] = waiter
                return effects
            }
        }
        return try result.get()
    }

    // MARK: Hubs

    /// Registers a hub and returns its number.
    func attach(on loop: any EventLoop, send: @escaping @Sendable (QueryFrame, LinkID) -> Void)
        -> Int
    {
        state.withLock { state in
            state.lastHub += 1
            state.hubs[state.lastHub] = Hub(loop: loop, send: send)
            return state.lastHub
        }
    }

    func detach(hub: Int) {
        run { state in
            state.hubs[hub] = nil
            return state.router.linksDown { $0.hub == hub }
        }
    }

    func linkUp(_ link: Link, hub: Int) {
        guard !TemporaryLoops.contains(link.peer.loop), !link.peer.purpose.isOfDisk else { return }
        // Nodes dial servers only.
        let peer = QueryRouter.Peer(node: link.node, isServer: link.direction == .dialled)
        state.withLock { $0.router.linkUp(.init(hub: hub, link: link.id), to: peer) }
    }

    func linkDown(_ link: LinkID, hub: Int) {
        run { $0.router.linksDown { $0 == .init(hub: hub, link: link) } }
    }

    func receive(_ frame: QueryFrame, on link: LinkID, hub: Int, own: NodeID) {
        run { $0.router.receive(frame, on: .init(hub: hub, link: link), own: own) }
    }

    // MARK: Effects

    private func run(_ event: (inout State) -> [QueryRouter.Effect]) {
        state.withLock { state in
            for effect in event(&state) { perform(effect, in: &state) }
        }
    }

    private func perform(_ effect: QueryRouter.Effect, in state: inout State) {
        switch effect {
        case .send(let frame, let route):
            guard let hub = state.hubs[route.hub] else { return }
            hub.loop.execute { hub.send(frame, route.link) }
        case .finish(let id, let result):
            state.waiters.removeValue(forKey: id)?.resume(returning: result)
        case .startTimer(let id, let time):
            // Any loop will do. If it ends first, the node is stopping, and its links end too.
            state.hubs.values.first?.loop.scheduleTask(in: TimeAmount(time)) {
                self.run { $0.router.expire(id) }
            }
        case .answer(let body, let id, let route):
            Task { [handler = state.handler] in
                let reply = await handler?(body)
                let result: Result<[UInt8], QueryFailure> =
                    reply.map { .success($0) } ?? .failure(.noAnswer)
                run { _ in [.send(.reply(id: id, result), on: route)] }
            }
        }
    }
}

/// Numbers for the event loops of gateways that exist for seconds only. Their links carry no
/// queries, which would be lost when the links end.
package enum TemporaryLoops {
    /// No machine has so many loops for players.
    private static let first: UInt16 = 0x8000
    private static let counter = Atomic<UInt16>(0)

    /// A link replaces an earlier one with the same number, so each gateway needs its own.
    package static func next() -> UInt16 {
        first | counter.wrappingAdd(1, ordering: .relaxed).newValue
    }

    static func contains(_ loop: UInt16) -> Bool { loop >= first }
}
