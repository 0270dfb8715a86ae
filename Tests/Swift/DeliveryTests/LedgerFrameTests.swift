import Core
import Game
import Link
import Testing

@testable import Delivery

struct LedgerFrameTests {
    private static let entry = SiteEntry(
        key: "cup:1", event: .matchEnded, webhookID: "msg_1", room: RoomCode("ABCDEF"), digest: 7,
        fingerprint: 9, time: 1_800_000_000, ref: Array("[50]".utf8), data: Array("{}".utf8))

    @Test func everyFrameIsReadAsItWasWritten() throws {
        let (node, room) = (NodeID(name: "a"), try #require(RoomCode("ABCDEF")))
        let status = LedgerStatus(node: node, identity: 3, head: 4, isKeeper: true)
        let frames: [LedgerFrame] = [
            .lookUp(ticket: 1, key: "cup:1"), .store(ticket: 2, Self.entry), .peers([status]),
            .status(status), .answer(ticket: 3, nil), .answer(ticket: 4, Self.entry),
            .check(id: "cup:1", room), .pull(peer: node, identity: 3, after: 2),
            .changes(peer: node, identity: 3, through: 4, [Self.entry]),
        ]
        let bytes = try #require(FrameBatch.encode(frames, view: 5).first)
        #expect(try FrameBatch(decoding: bytes.span.bytes) == FrameBatch(view: 5, frames: frames))
    }

    @Test func theBodyOfAWebhookHasTypeTimestampAndData() {
        #expect(
            String(decoding: Self.entry.body, as: UTF8.self)
                == #"{"type":"match.ended","timestamp":"2027-01-15T08:00:00Z","data":{}}"#)
    }
}
