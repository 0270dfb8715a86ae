import Core
import Game
import JSON
import PlayerProtocol
import StoreMessages
import Testing

@testable import Gossip
@testable import Link
@testable import RoomMessages
@testable import Rooms

/// Tests that this release reads what the previous one sent, and writes the same bytes.
@Suite struct GoldenFormatTests {
    private let files = GoldenFiles.previous

    @Test func `packets keep their seal and their messages`() throws {
        let key = try files.keyring().primary
        var cipher = PacketCipher(cluster: "hokm")
        var members: [Gossip.Member] = []
        var viewMessages = 0
        for (node, packet) in try files.entries(of: "packets") {
            let header = PacketHeader(packet: packet.span.bytes)
            #expect(header?.sender == NodeID(name: node) && header?.keyID == key.id)
            var plain: [UInt8] = []
            let isAuthentic = cipher.open(packet.span.bytes, key: key, into: &plain)
            try #require(isAuthentic)
            for message in try messages(in: plain) {
                if case .record(let member) = message { members.append(member) }
                guard case .message(let bytes) = message, case .view(let body) = Envelope(bytes)
                else { continue }
                let again = try ViewMessage(decoding: body.span.bytes).encode()
                #expect(again == body)
                viewMessages += 1
            }
        }
        let server = try #require(members.last { $0.name == "s1" }).metadata
        #expect(server.version == files.release && server.zone == "zone-s1")
        #expect(server.modes == .server && viewMessages > 0)
    }

    private func messages(in plain: [UInt8]) throws -> [Gossip.Message] {
        var reader = WireReader(plain.span.bytes)
        var messages: [Gossip.Message] = []
        while reader.remaining > 0 { messages.append(try Gossip.Message(from: &reader)) }
        var writer = WireWriter()
        for message in messages { message.encode(into: &writer) }
        let again = writer.bytes
        #expect(again == plain)
        return messages
    }

    @Test func `the hello leads to a link`() throws {
        for (node, bytes) in try files.payloads(.hello) {
            var reader = WireReader(bytes.span.bytes)
            let hello = try Hello(from: &reader)
            #expect(hello.name == node && hello.cluster == "hokm")
            #expect(ProtocolRange.ours.common(with: hello.protocols) == ProtocolRange.ours.oldest)
            var writer = WireWriter()
            hello.encode(into: &writer)
            let again = writer.bytes
            #expect(again.starts(with: bytes))
        }
    }

    @Test func `the frames of the store keep their format`() throws {
        let frames: [StoreFrame] = try files.batched(.store)
        #expect(frames.contains { if case .command = $0 { true } else { false } })
        #expect(frames.contains { if case .reply = $0 { true } else { false } })
        #expect(frames.contains { if case .relayed = $0 { true } else { false } })
    }

    @Test func `players' requests keep their format`() throws {
        let frames: [GatewayFrame] = try files.batched(.sessions)
        let guests = frames.compactMap { frame -> String? in
            if case .attach(_, _, _, .join(let name, _), _) = frame { name } else { nil }
        }
        #expect(guests.contains("Bo"))
    }

    /// A node's report no longer has the edition of the policy and the digests of options, so it is shorter.
    @Test func `reports keep their values, and the scaler's grow only at their ends`() throws {
        for (_, bytes) in try files.payloads(.load) {
            let load = try NodeReport.Load(decoding: bytes.span.bytes)
            // The capacity follows from the resources of the recording machine.
            #expect(load.capacity == 100_000)
            let again = load.encode()
            #expect(try NodeReport.Load(decoding: again.span.bytes) == load)
        }
        for (_, bytes) in try files.payloads(.nodeReport) {
            let report = try NodeReport(decoding: bytes.span.bytes)
            let again = report.encode()
            #expect(try NodeReport(decoding: again.span.bytes) == report)
        }
        for (_, bytes) in try files.payloads(.scaler) {
            let again = try ScalerMessage(decoding: bytes.span.bytes).encode()
            #expect(again.starts(with: bytes))
        }
    }

    @Test func `queries keep their format`() throws {
        for (_, bytes) in try files.payloads(.query) {
            let again = try QueryFrame(decoding: bytes.span.bytes).encode()
            #expect(again == bytes)
        }
    }

    @Test func `a seat token opens the seat for which it was issued`() throws {
        let tokens = try #require(try files.keyring().seatTokens)
        var count = 0
        let frames: [RoomFrame] = try files.batched(.rooms)
        for case .attached(_, let place, let message?) in frames {
            guard let token = try JSONValue.parse(message)["token"]?.string else { continue }
            let claim = try #require(tokens.open(token))
            #expect(claim.room == place.room && claim.seat == place.seat)
            #expect(claim.roomInstance == place.roomInstance)
            count += 1
        }
        #expect(count > 0)
    }

    @Test func `a room continues from each copy and offer`() throws {
        var records: [(room: RoomCode, revision: UInt64, bytes: [UInt8])] = []
        var differences = 0
        for frame in try files.batched(.peers) as [PeerFrame] {
            if case .offer(let offer) = frame {
                records.append((offer.room, offer.revision, offer.record))
            }
            guard case .copy(let copy) = frame else { continue }
            let base = records.last { $0.room == copy.room && $0.revision == copy.base }
            // The files have only some of the copies.
            guard base != nil || copy.base == nil else { continue }
            let record = CopyCodec.decompress(
                copy.compressed, against: base?.bytes ?? [], byteCount: copy.byteCount)
            records.append((copy.room, copy.revision, try #require(record)))
            if base != nil { differences += 1 }
        }
        for (_, revision, bytes) in records {
            _ = try Room(record: bytes, revision: revision, settings: RoomSettings(), now: .origin)
        }
        #expect(differences > 0)
    }
}
