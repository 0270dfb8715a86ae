import Core
import Game
import Gossip
import Link
import Testing

@testable import Gateway

@Suite struct RouterTests {
    private func router(
        _ view: View, loads: [NodeID: NodeReport.Load] = [:], without: [NodeID] = []
    ) -> Router {
        var router = Router()
        _ = router.install(view)
        for server in view.servers where !without.contains(server.id) {
            router.linkUp(server.id)
        }
        for (node, load) in loads { router.record(load, of: node) }
        return router
    }

    /// Places a thousand new rooms, and counts them for each server.
    private func shares(_ router: Router) -> [NodeID: Int] {
        var router = router
        var generator = SplitMix64(seed: 5)
        var shares: [NodeID: Int] = [:]
        for _ in 0..<1_000 {
            guard case .open(let node) = router.route(to: router.placeNewRoom(using: &generator))
            else {
                Issue.record("a room on a server that cannot be reached")
                continue
            }
            shares[node, default: 0] += 1
        }
        return shares
    }

    @Test func `routes follow the view and the links`() {
        var router = Router()
        let room = TableBench.code(of: berta)
        #expect(router.route(to: room) == .unknown)
        #expect(router.install(view(4, [anna, berta])) == true)
        #expect(router.route(to: room) == .broken(berta))
        router.linkUp(berta)
        #expect(router.route(to: room) == .open(berta))
        #expect(router.install(view(4, [anna])) == false)
        #expect(router.install(view(5, [anna])) == true)
        #expect(router.route(to: room) == .broken(anna))
        #expect(router.viewNumber == 5)
        // Another lineage is another cluster, with its own view numbers.
        #expect(
            router.install(View(number: 1, lineage: 2, servers: [], voters: Voters([]))) == true)
        #expect(router.routeToLobby == .unknown)
    }

    @Test func `new rooms go to the emptiest server, so that loads even out`() {
        let busy = [anna: NodeReport.Load(players: 500, capacity: 5_000)]
        let shares = shares(
            router(
                view(1, [anna, berta]),
                loads: busy.merging(
                    [berta: NodeReport.Load(players: 0, capacity: 5_000)]) { one, _ in one }))
        #expect(shares[anna] == 250)
        #expect(shares[berta] == 750)
    }

    @Test func `a server without a load report counts as empty`() {
        let shares = shares(
            router(
                view(1, [anna, berta]), loads: [anna: NodeReport.Load(players: 1, capacity: 5_000)])
        )
        #expect(shares == [berta: 1_000])
    }

    @Test func `a canary's share is small`() {
        let loads = [
            anna: NodeReport.Load(players: 0, capacity: 5_000, weight: 1),
            berta: NodeReport.Load(players: 0, capacity: 5_000, weight: 9),
        ]
        let shares = shares(
            router(view(1, [anna, berta], weights: [anna: 1, berta: 9]), loads: loads))
        #expect((99...101).contains(shares[anna] ?? 0))
    }

    @Test func `nothing new goes to a draining server, a full one, or one out of reach`() {
        let carla = NodeID(rawValue: 0xC)
        let dora = NodeID(rawValue: 0xD)
        let shares = shares(
            router(
                view(1, [anna, berta, carla, dora], draining: [anna]),
                loads: [
                    berta: NodeReport.Load(players: 10, capacity: 10),
                    dora: NodeReport.Load(players: 900, capacity: 5_000),
                ], without: [carla]))
        #expect(shares == [dora: 1_000])
    }

    @Test func `ties are broken at random`() {
        let shares = shares(router(view(1, [anna, berta])))
        #expect((400...600).contains(shares[anna] ?? 0))
    }

    @Test func `a server is chosen even if all are full`() {
        let full = NodeReport.Load(players: 10, capacity: 10)
        let shares = shares(
            router(view(1, [anna, berta]), loads: [anna: full, berta: full]))
        #expect(shares.values.reduce(0, +) == 1_000)
    }
}
