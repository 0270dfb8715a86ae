internal import Core
import Link
import Rooms
import StoreMessages
import StoreReplication
import StoreSQLite

enum StoreFuzz {
    static func decode(_ bytes: [UInt8]) {
        roundTrip(StoreFrame.self, bytes)
        relay(bytes)
        var reader = WireReader(bytes.span.bytes)
        guard let rooms = try? FormerRooms(from: &reader) else { return }
        _ = MergedRooms([rooms, FormerRooms()], lineage: 1)
    }

    /// Passes the bytes to a node as the message of another one.
    private static func relay(_ bytes: [UInt8]) {
        let peer = ServerInstance(id: NodeID(rawValue: 2), instance: 1)
        var node = StoreNode(ServerInstance(id: NodeID(rawValue: 1), instance: 1), stamp: 1)
        node.linkUp(.local, to: peer, now: .origin)
        node.receive(
            FrameBatch(view: 0, frames: [.relayed(peer: peer.id, bytes)]), on: .local, now: .origin)
    }

    private static func roundTrip<Frame: BatchedFrame>(_: Frame.Type, _ bytes: [UInt8]) {
        guard let batch = try? FrameBatch<Frame>(decoding: bytes.span.bytes),
            let again = FrameBatch.encode(batch.frames, view: batch.view).first
        else { return }
        precondition(
            (try? FrameBatch<Frame>(decoding: again.span.bytes)) == batch,
            "encoding changed a frame")
    }
}
