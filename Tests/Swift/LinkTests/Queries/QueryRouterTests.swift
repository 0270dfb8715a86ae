import Core
import Gossip
import Testing

@testable import Link

@Suite struct QueryRouterTests {
    private var router = QueryRouter()
    private let own = NodeID(name: "own")
    private let target = NodeID(name: "target")

    private func route(_ number: UInt64) -> QueryRouter.Route {
        .init(hub: 1, link: LinkID(number))
    }

    private mutating func link(_ number: UInt64, to name: String) {
        let peer = QueryRouter.Peer(node: NodeID(name: name), isServer: name.hasPrefix("server"))
        router.linkUp(route(number), to: peer)
    }

    private mutating func request() -> [QueryRouter.Effect] {
        router.request([7], to: target, within: .seconds(5)).effects
    }

    private mutating func receive(_ frame: QueryFrame, on link: UInt64) -> [QueryRouter.Effect] {
        router.receive(frame, on: route(link), own: own)
    }

    private mutating func lose(_ link: UInt64) -> [QueryRouter.Effect] {
        router.linksDown { $0.link == LinkID(link) }
    }

    private func sent(on link: UInt64) -> QueryRouter.Effect {
        .send(.request(id: 1, target: target, body: [7]), on: route(link))
    }

    @Test mutating func `a request takes the direct link, and ends once with the reply on it`() {
        link(1, to: "server")
        link(2, to: "target")
        #expect(request() == [sent(on: 2), .startTimer(id: 1, .seconds(5))])
        #expect(receive(.reply(id: 1, .success([8])), on: 1) == [])
        #expect(receive(.reply(id: 1, .success([9])), on: 2) == [.finish(id: 1, .success([9]))])
        #expect(router.expire(1) == [])
    }

    @Test mutating func `each server that is still linked is tried once as a relay`() {
        for (number, name) in ["balancer", "server1", "server1", "server2", "server3"].enumerated()
        {
            link(UInt64(number), to: name)
        }
        let noRoute = QueryFrame.reply(id: 1, .failure(.noRoute))
        #expect(request().first == sent(on: 1))
        #expect(lose(3) == [])
        #expect(receive(noRoute, on: 1) == [sent(on: 4)])
        #expect(receive(noRoute, on: 4) == [.finish(id: 1, .failure(.noRoute))])
    }

    @Test mutating func `a request that may have arrived is not sent again`() {
        link(1, to: "server1")
        link(2, to: "server2")
        _ = request()
        #expect(lose(1) == [.finish(id: 1, .failure(.noAnswer))])
    }

    @Test mutating func `a relay reports the loss of the target, and uses no second relay`() {
        link(1, to: "balancer")
        link(2, to: "target")
        link(3, to: "server")
        let frame = QueryFrame.request(id: 40, target: target, body: [7])
        #expect(receive(frame, on: 1).first == sent(on: 2))
        #expect(lose(2) == [.send(.reply(id: 40, .failure(.noAnswer)), on: route(1))])
        #expect(receive(frame, on: 1) == [.send(.reply(id: 40, .failure(.noRoute)), on: route(1))])
    }

    @Test mutating func `the number of waiting requests is limited`() {
        link(1, to: "target")
        for _ in 0..<QueryLimits.pendingMax { #expect(request().count == 2) }
        #expect(request() == [.finish(id: UInt64(QueryLimits.pendingMax + 1), .failure(.busy))])
        #expect(router.expire(1) == [.finish(id: 1, .failure(.noAnswer))])
        #expect(request().count == 2)
    }
}
