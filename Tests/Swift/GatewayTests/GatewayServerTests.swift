import Core
import Gossip
import Link
import RoomMessages
import Testing

@testable import Gateway

@Suite final class GatewayServerTests {
    private var gateway = GatewayServer(
        sessions: SessionTable(firstID: 1, tokens: TableBench.tokens, hold: TableBench.hold))

    private func receive(_ type: FrameType, _ bytes: [UInt8]) -> GatewayServer.LinkEffect? {
        var generator = SplitMix64(seed: 1)
        return gateway.receive(type, bytes.span.bytes, from: anna, now: .origin, using: &generator)
    }

    @Test func `a server's view is fetched only if it is newer than the newest one here`() {
        gateway.install(view(2, [anna]), now: .origin)
        gateway.install(view(1, [anna]), now: .origin)
        let frames = [RoomFrame.moved(SessionID(9))]
        #expect(receive(.rooms, FrameBatch.encode(frames, view: 2)[0]) == nil)
        #expect(receive(.rooms, FrameBatch.encode(frames, view: 3)[0]) == .fetchView(3))
    }

    @Test
    func `a load report is stored, a malformed one closes its link, other frames are ignored`() {
        let load = NodeReport.Load(players: 1, capacity: 2)
        #expect(receive(.load, load.encode()) == .storeLoad(load))
        #expect(receive(FrameType(rawValue: 200), [1]) == nil)
        let isClosed = if case .closeLink? = receive(.load, [1]) { true } else { false }
        #expect(isClosed)
    }

    @Test func `the node's own report goes to the connected server with the lowest ID`() {
        #expect(gateway.reportReceiver == nil)
        gateway.linkUp(berta, now: .origin)
        gateway.linkUp(anna, now: .origin)
        #expect(gateway.reportReceiver == anna)
        gateway.linkDown(anna, now: .origin)
        #expect(gateway.reportReceiver == berta)
    }
}
