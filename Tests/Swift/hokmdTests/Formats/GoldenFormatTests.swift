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

/// Tests that this release reads what each supported release wrote, and writes the same bytes.
@Suite struct GoldenFormatTests {
    @Test(arguments: GoldenFiles.all)
    func `packets keep their seal and their messages`(files: GoldenFiles) throws {
        let key = try files.keyring().primary
        var seal = Seal(cluster: "hokm")
        var members: [Gossip.Member] = []
        var viewMessages = 0
        for (node, packet) in try files.entries(of: "packets") {
            let header = PacketHeader(packet: packet.span.bytes)
            #expect(header?.sender == NodeID(name: node) && header?.keyID == key.id)
            var plain: [UInt8] = []
            let isAuthentic = seal.open(packet.span.bytes, key: key, into: &plain)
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

    @Test(arguments: GoldenFiles.all)
    func `promises keep their format`(files: GoldenFiles) throws {
        for (_, bytes) in try files.entries(of: "promises") {
            let promises = try Promises(decoding: bytes)
            #expect(promises.view?.server(NodeID(name: "s3"))?.state == .serving)
            #expect(promises.encode() == bytes)
        }
    }

    @Test(arguments: zip(GoldenFiles.all, [nil, nil, nil, nil, 4] as [UInt16?]))
    func `only a supported release's hello leads to a link`(
        files: GoldenFiles, version: UInt16?
    ) throws {
        for (node, bytes) in try files.payloads(.hello) {
            var reader = WireReader(bytes.span.bytes)
            let hello = try Hello(from: &reader)
            #expect(hello.name == node && hello.cluster == "hokm")
            #expect(ProtocolRange.ours.common(with: hello.protocols) == version)
            var writer = WireWriter()
            hello.encode(into: &writer)
            #expect(hello.capabilities.contains(.importer) == (version != nil))
            let again = writer.bytes
            #expect(again.starts(with: bytes))
        }
    }

    @Test(arguments: GoldenFiles.all.filter(\.hasStore))
    func `the frames of the store keep their format`(files: GoldenFiles) throws {
        let frames: [StoreFrame] = try files.batched(.store)
        #expect(frames.contains { if case .command = $0 { true } else { false } })
        #expect(frames.contains { if case .reply = $0 { true } else { false } })
        #expect(frames.contains { if case .relayed = $0 { true } else { false } })
    }

    @Test(arguments: GoldenFiles.all)
    func `players' requests keep their format`(files: GoldenFiles) throws {
        let frames: [GatewayFrame] = try files.batched(.sessions)
        let guests = frames.compactMap { frame -> String? in
            if case .attach(_, _, _, .join(let name, _), _) = frame { name } else { nil }
        }
        #expect(guests.contains("Bo"))
    }

    @Test(arguments: GoldenFiles.all.dropFirst())
    func `reports grow only at their ends`(files: GoldenFiles) throws {
        for (_, bytes) in try files.payloads(.load) {
            let load = try NodeReport.Load(decoding: bytes.span.bytes)
            // Since 0.4.0, the capacity follows from the resources of the recording machine.
            #expect(load.capacity == (files.release == "0.4.0" ? 100_000 : 5_000))
            #expect(load.encode().starts(with: bytes))
        }
        for (_, bytes) in try files.payloads(.nodeReport) {
            let again = try NodeReport(decoding: bytes.span.bytes).encode()
            #expect(again.starts(with: bytes))
        }
        for (_, bytes) in try files.payloads(.scaler) {
            let again = try ScalerMessage(decoding: bytes.span.bytes).encode()
            #expect(again.starts(with: bytes))
        }
    }

    @Test(arguments: GoldenFiles.all.dropFirst())
    func `queries keep their format`(files: GoldenFiles) throws {
        for (_, bytes) in try files.payloads(.query) {
            let again = try QueryFrame(decoding: bytes.span.bytes).encode()
            #expect(again == bytes)
        }
    }

    @Test(arguments: GoldenFiles.all)
    func `a seat token opens the seat for which it was issued`(files: GoldenFiles) throws {
        let tokens = try #require(try files.keyring().seatTokens)
        var count = 0
        for case .attached(_, let place, let message?) in try files.batched(.rooms) as [RoomFrame] {
            guard let token = try JSONValue.parse(message)["token"]?.string else { continue }
            let claim = try #require(tokens.open(token))
            #expect(claim.room == place.room && claim.seat == place.seat)
            #expect(claim.roomInstance == place.roomInstance)
            count += 1
        }
        #expect(count > 0)
    }

    @Test(arguments: GoldenFiles.all)
    func `a room continues from each copy and offer`(files: GoldenFiles) throws {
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
        var (newest, hasHouseRules) = (UInt64(0), false)
        for (_, revision, bytes) in records {
            let room = try Room(
                record: bytes, revision: revision, settings: RoomSettings(), now: .origin)
            let again = room.record(at: .origin)
            #expect(again == bytes)
            newest = max(newest, room.state.table.version)
            if !room.state.options.houseRules.isStandard { hasHouseRules = true }
        }
        #expect(differences > 0 && newest > 10)
        #expect(hasHouseRules == (files.release != "0.1.0"))
    }
}
