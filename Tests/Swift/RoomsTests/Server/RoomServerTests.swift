import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite final class RoomServerTests {
    private let own = ServerInstance(id: NodeID(name: "s1"), instance: 1)
    private let peer = ServerInstance(id: NodeID(name: "s2"), instance: 1)
    private let gateway = GatewayID(1)
    private let code = RoomCode("ABC234")!
    private var server: RoomServer

    init() {
        var generator = SplitMix64(seed: 1)
        server = RoomServer(
            settings: RoomSettings(), tokens: SeatTokens(key: [UInt8](repeating: 7, count: 32)),
            instance: own, using: &generator,
            newSecret: { Game.Seed(bytes: [UInt8](repeating: 3, count: 32))! })
    }

    @discardableResult
    private func popEffects() -> [RoomServerEffect] {
        var effects: [RoomServerEffect] = []
        while let effect = server.popEffect() { effects.append(effect) }
        return effects
    }

    @discardableResult
    private func install(_ servers: [ServerInstance]) -> View {
        let view = View(
            number: 1, lineage: 1, servers: servers.map { .init(id: $0.id, instance: $0.instance) },
            voters: Voters([]))
        server.handle(
            .cluster(ClusterChange(views: [view], draining: [], seesMajority: true)), now: 0)
        return view
    }

    private func link(_ id: UInt64, _ direction: NodeLink.Direction, _ purpose: LinkPurpose = .node)
        -> ServerLink
    {
        ServerLink(id: LinkID(id), peer: peer, purpose: purpose, direction: direction)
    }

    @Test func `a joining server is ready once both links to each other server are up`() {
        install([own, peer])
        server.handle(.linkUp(link(1, .dialled)), now: 0)
        #expect(!popEffects().contains(.ready))
        #expect(server.awaited?.servers == [peer.id])
        server.handle(.linkUp(link(2, .accepted)), now: 0)
        #expect(popEffects().contains(.ready))
    }

    /// Links this server to ten others, the first of which has the lobby unless this one has.
    private func linkToMany(hasLobby: Bool) -> [NodeID] {
        let others = (1...10).map { ServerInstance(id: NodeID(name: "p\($0)"), instance: 1) }
        install([hasLobby ? own : others[0]])
        for (index, other) in others.enumerated() {
            for (id, direction) in [(index, NodeLink.Direction.dialled), (index + 10, .accepted)] {
                server.handle(
                    .linkUp(
                        ServerLink(
                            id: LinkID(UInt64(id)), peer: other, purpose: .node,
                            direction: direction)), now: 0)
            }
        }
        return others.map(\.id)
    }

    private func reports(_ type: FrameType, at time: Instant) -> [UInt64: [UInt8]] {
        server.handle(.report(cpuPermille: 0), now: time)
        return popEffects().reduce(into: [:]) {
            if case .send(type, let bytes, let link) = $1 { $0[link.rawValue] = bytes }
        }
    }

    @Test func `the lobby's server sends a digest to the servers whose reports are recent`() throws
    {
        let others = linkToMany(hasLobby: true)
        var load = NodeReport.Load(players: 3, capacity: 9)
        load.isOverloaded = true
        for node in others.dropLast() {
            server.handle(.message(.load(load), on: LinkID(99), from: node), now: 0)
        }
        let sent = reports(.loads, at: 1_000)
        #expect(sent.keys.sorted() == Array(0..<9))
        let bytes = try #require(sent[0])
        let digest = try LoadDigest(decoding: bytes.span.bytes)
        #expect(Array(digest.loads.values) == Array(repeating: load, count: 9))
        #expect(reports(.loads, at: 2_000).isEmpty)
    }

    @Test func `a server reports directly only to those that no recent digest reaches`() {
        let others = linkToMany(hasLobby: false)
        let load = NodeReport.Load(players: 3, capacity: 9)
        let digest = LoadDigest(
            Dictionary(uniqueKeysWithValues: (others[1..<9] + [own.id]).map { ($0, load) }))
        server.handle(.message(.loads(digest), on: LinkID(10), from: others[0]), now: 0)
        #expect(popEffects().contains(.storeLoad(load, of: others[4])))
        #expect(reports(.load, at: 1_000).keys.sorted() == [0, 9])
        #expect(reports(.load, at: 2_000).count == 10)
    }

    @Test func `a joining server also waits for a link from each balancer`() {
        let view = View(number: 1, lineage: 1, servers: [], voters: Voters([]))
        server.handle(
            .cluster(
                ClusterChange(views: [view], draining: [], seesMajority: true, balancers: [peer.id])
            ), now: 0)
        #expect(!popEffects().contains(.ready))
        server.handle(.linkUp(link(1, .accepted, .gateway)), now: 0)
        #expect(popEffects().contains(.ready))
    }

    @Test(arguments: [false, true])
    func `only the sole server is ready before it has the list of members`(isSole: Bool) {
        func isReady(balancers: Set<NodeID>?) -> Bool {
            popEffects()
            server.handle(
                .cluster(
                    ClusterChange(views: [], draining: [], seesMajority: true, balancers: balancers)
                ), now: 0)
            return popEffects().contains(.ready)
        }
        _ = install([isSole ? own : peer])
        server.handle(.linkUp(link(1, .accepted)), now: 0)
        server.handle(.linkUp(link(2, .dialled)), now: 0)
        #expect(isReady(balancers: nil) == isSole)
        #expect(isReady(balancers: []))
    }

    @Test func `a request that arrives before the dialled link is answered on that link`() {
        let view = install([own, peer])
        server.handle(.linkUp(link(1, .accepted)), now: 0)
        popEffects()
        let request = FrameBatch<PeerFrame>(view: 2, frames: [.viewsRequested(from: 1, through: 1)])
        server.handle(.message(.peers(request), on: LinkID(1), from: peer.id), now: 0)
        #expect(popEffects() == [.fetchView(2, from: peer.id)])
        server.handle(.linkUp(link(2, .dialled)), now: 0)
        let answer = FrameBatch<PeerFrame>(view: 1, frames: [.views([view])])
        #expect(popEffects().last == .sendToPeer(answer, peer, on: LinkID(2)))
    }

    @Test func `frames that a turn has no time for are handled in order after a pause`() {
        func echo(_ byte: UInt8) -> GatewayFrame {
            .echo(SessionID(1), code, isBinary: true, [byte])
        }
        func answer(_ bytes: UInt8...) -> RoomServerEffect {
            let frames = bytes.map { RoomFrame.echoed(SessionID(1), isBinary: true, [$0]) }
            return .sendToGateway(FrameBatch(view: 0, frames: frames), .local(gateway))
        }
        server.handle(.gatewayUp(gateway), now: 0)
        popEffects()
        server.handle(.gatewayFrames([echo(1), echo(2)], from: gateway), now: 0)
        #expect(popEffects() == [.processBacklog(afterPause: false)])
        server.handle(.backlog, now: 0) { false }
        server.handle(.gatewayFrames([echo(3)], from: gateway), now: 0)
        #expect(popEffects() == [answer(1), .processBacklog(afterPause: true)])
        server.handle(.backlog, now: 1) { true }
        #expect(popEffects() == [answer(2, 3)])
    }

    @Test func `a drain waits for a room only if another server can take it over`() {
        install([own])
        #expect(server.manager.isDrained(hasOtherServer: true))
        server.handle(
            .gatewayFrames(
                [.attach(SessionID(1), id: 1, code, .create(name: "Ana", TableOptions()))],
                from: gateway), now: 0)
        server.handle(.backlog, now: 0) { true }
        #expect(!server.manager.isDrained(hasOtherServer: true))
        #expect(server.manager.isDrained(hasOtherServer: false))
    }

    @Test func `a scaler's message is forwarded to the other connected scalers`() throws {
        for id: UInt64 in 1...3 { server.handle(.linkUp(link(id, .accepted, .scaler)), now: 0) }
        server.handle(.linkDown(link(3, .accepted, .scaler)), now: 0)
        let message = ScalerMessage(scaler: peer.id, bytes: [1, 2])
        let bytes = message.encode()
        let decoded = try ServerLinkMessage(.scaler, decoding: bytes.span.bytes)
        server.handle(.message(decoded, on: LinkID(1), from: peer.id), now: 0)
        #expect(
            popEffects() == [.sendToLocalScaler(message), .send(.scaler, bytes, on: LinkID(2))])
    }

    @Test func `a server announces a new role once, but not while it joins or drains`() throws {
        let bytes = ServerRole.standby.encode()
        let order = try ServerLinkMessage(.weight, decoding: bytes.span.bytes)
        install([own, peer])
        server.handle(.message(order, on: LinkID(3), from: peer.id), now: 0)
        #expect(!popEffects().contains(.ready))
        server.handle(.ownRecord(instance: 1, state: .ready), now: 0)
        #expect(popEffects() == [.ready])
        var metadata = Metadata(state: .ready)
        server.readiness.apply(to: &metadata)
        #expect(metadata.isOnStandby && server.load.role == .standby && server.load.weight == 0)
        server.handle(.message(order, on: LinkID(3), from: peer.id), now: 0)
        #expect(popEffects().isEmpty)
        server.handle(.role(.active), now: 0)
        #expect(popEffects().contains(.ready))
        server.readiness.apply(to: &metadata)
        var expected = Metadata(state: .ready, capacity: RoomSettings().viewWeight)
        expected.rampSteps = 1
        #expect(metadata == expected)
        metadata.state = .draining
        server.readiness.apply(to: &metadata)
        #expect(metadata.state == .draining)
    }

    @Test(arguments: [false, true])
    func `a draining server gets no new rooms, and gives up its steps when it must stop`(
        parks: Bool
    ) {
        install([own, peer])
        server.handle(.ownRecord(instance: 1, state: .draining), now: 0)
        #expect(server.load.weight == 0)
        popEffects()
        if parks { server.handle(.park, now: 0) } else { server.handle(.hurry, now: 0) }
        #expect(popEffects().contains(.ready))
        var metadata = Metadata(state: .draining)
        metadata.rampSteps = 32
        server.readiness.apply(to: &metadata)
        #expect(metadata == Metadata(state: .draining))
    }

    @Test func `a load report goes to gateways, servers and scalers with the scaler's weight`() {
        server.handle(.linkUp(link(1, .accepted, .gateway)), now: 0)
        server.handle(.linkUp(link(2, .dialled)), now: 0)
        server.handle(.linkUp(link(3, .accepted, .scaler)), now: 0)
        server.handle(.message(.weight(factor: 0), on: LinkID(3), from: peer.id), now: 0)
        popEffects()
        server.handle(.report(cpuPermille: 0), now: 0)
        let load = NodeReport.Load(players: 0, capacity: RoomSettings().capacity, weight: 0)
        let sent = (1...3).map { RoomServerEffect.send(.load, load.encode(), on: LinkID($0)) }
        #expect(popEffects() == [.storeLoad(load, of: own.id)] + sent)
    }
}
