internal import Core

/// Decides on which link a request travels, and matches replies with requests. It does no I/O.
///
/// Every node has links to all servers, but balancers and scalers have none to each other. Between
/// them a server relays the request. A relay uses only a link to the target itself, so no request
/// can circle. A request is sent again only if it did not arrive, so it is carried out at most once.
struct QueryRouter {
    /// One link of one of this node's hubs.
    struct Route: Hashable {
        var hub: Int
        var link: LinkID
    }

    /// The other end of a link.
    struct Peer {
        var node: NodeID
        var isServer: Bool
    }

    enum Effect: Equatable {
        case send(QueryFrame, on: Route)
        /// Answer this request, and send a reply with this ID on the route.
        case answer([UInt8], id: UInt64, on: Route)
        /// Call `expire` with this ID after the time.
        case startTimer(id: UInt64, Duration)
        /// A request of this node has ended.
        case finish(id: UInt64, Result<[UInt8], QueryFailure>)
    }

    private struct Pending {
        var target: NodeID
        var body: [UInt8]
        /// Where a relayed request came from; nil for a request of this node.
        var origin: (route: Route, id: UInt64)?
        /// The route in use, followed by those that were not tried yet.
        var routes: [Route]
    }

    /// In the order in which they were established.
    private var links: [(route: Route, peer: Peer)] = []
    private var pending: [UInt64: Pending] = [:]
    private var lastID: UInt64 = 0

    mutating func linkUp(_ route: Route, to peer: Peer) { links.append((route, peer)) }

    mutating func linksDown(where isDown: (Route) -> Bool) -> [Effect] {
        links.removeAll { isDown($0.route) }
        let lost = pending.filter { $0.value.routes.first.map(isDown) ?? false }
        return lost.keys.sorted().flatMap { expire($0) }
    }

    /// Starts a request of this node. Exactly one `finish` effect with the returned ID follows.
    mutating func request(
        _ body: [UInt8], to target: NodeID, within time: Duration
    ) -> (id: UInt64, effects: [Effect]) {
        var relays: Set<NodeID> = [target]
        let indirect = links.filter { $0.peer.isServer && relays.insert($0.peer.node).inserted }
        let routes = directRoutes(to: target) + indirect.map(\.route)
        let effects = start(Pending(target: target, body: body, routes: routes), within: time)
        return (lastID, effects)
    }

    mutating func receive(_ frame: QueryFrame, on route: Route, own: NodeID) -> [Effect] {
        switch frame {
        case .request(let id, own, let body): return [.answer(body, id: id, on: route)]
        case .request(let id, let target, let body):
            let request = Pending(
                target: target, body: body, origin: (route, id), routes: directRoutes(to: target))
            return start(request, within: QueryLimits.answerTimeMax)
        case .reply(let id, let result):
            guard let routes = pending[id]?.routes, routes.first == route else { return [] }
            guard result == .failure(.noRoute) else { return end(id, result) }
            let untried = routes.dropFirst().filter { next in links.contains { $0.route == next } }
            pending[id]?.routes = untried
            return send(id) ?? end(id, result)
        }
    }

    mutating func expire(_ id: UInt64) -> [Effect] { end(id, .failure(.noAnswer)) }

    private func directRoutes(to target: NodeID) -> [Route] {
        links.last { $0.peer.node == target }.map { [$0.route] } ?? []
    }

    private mutating func start(_ request: Pending, within time: Duration) -> [Effect] {
        lastID += 1
        let id = lastID
        pending[id] = request
        guard pending.count <= QueryLimits.pendingMax else { return end(id, .failure(.busy)) }
        if let effects = send(id) { return effects + [.startTimer(id: id, time)] }
        return end(id, .failure(.noRoute))
    }

    /// Returns nil if no route is left.
    private func send(_ id: UInt64) -> [Effect]? {
        guard let request = pending[id], let route = request.routes.first else { return nil }
        return [.send(.request(id: id, target: request.target, body: request.body), on: route)]
    }

    private mutating func end(_ id: UInt64, _ result: Result<[UInt8], QueryFailure>) -> [Effect] {
        guard let request = pending.removeValue(forKey: id) else { return [] }
        guard let origin = request.origin else { return [.finish(id: id, result)] }
        return [.send(.reply(id: origin.id, result), on: origin.route)]
    }
}
