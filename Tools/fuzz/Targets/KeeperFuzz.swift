internal import Core
import Link
import Rooms

enum KeeperFuzz {
    static func decode(_ bytes: [UInt8]) {
        roundTrip(FeedFrame.self, bytes)
        roundTrip(KeeperFrame.self, bytes)
        var reader = WireReader(bytes.span.bytes)
        guard let header = try? reader.bytes(max: bytes.count),
            let record = try? reader.bytes(max: bytes.count)
        else { return }
        _ = try? Keeper(node: NodeID(rawValue: 1), header: header, records: [0: record])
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
