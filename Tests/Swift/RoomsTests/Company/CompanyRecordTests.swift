import Core
import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite struct CompanyRecordTests {
    /// The second match of a table with moved, removed and absent players and a spectator in line.
    private func evening() -> TableStage {
        let stage = TableStage(players: 4)
        stage.playMatch()
        stage.ask(stage[0], .arrange(SeatOrder([0, 2, 1, 3])!))
        stage.ask(stage[0], .remove(west))
        stage.join()
        stage.ask(stage[0], .start)
        stage.sit(stage.watch())
        stage.play { stage.position.hand?.ply == 6 }
        stage.disconnect(stage[4])
        stage.wait(12_000)
        return stage
    }

    private static let golden = """
        01f301017125b37fec016408b614010000001399b6de836180d11975a093030f4727730a8aeb57fbecd27f0b\
        c59f61d1728c3d0502503005025032050250310102503400000102090622251d230902000002060100000600\
        0102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f20010105025030050250310502\
        50320502503300000101020100000002010000030200000403000037361113150d1d1f20231222160e2d272c\
        312b333230241b1e1928252e2a060b0a0c2f080429211a1c0fbcbc4fbf383622251d23090243bf0107060204\
        000201030800025034050400000205010000073622251d23090280200100000000000000000f008060010200\
        0000000000000d0080400101000000000000000c0080a0010104000000000000000200000000000510270000\
        0000000000011027000000000000000000031227000000000000000000021127000000000000000000051427\
        00000000000000e15de15d000105000000000000000100152700000000000002025035050113270000000000\
        0000
        """

    @Test func `the stored format does not change`() throws {
        let record = try #require(Hex.decode(Self.golden))
        let room = try Room(record: record, revision: 1, settings: RoomSettings(), now: 0)
        #expect(room.record(at: 0) == record)
        let position = room.table.position
        #expect(position.company?.match == 2 && position.hostSeat == south)
        #expect(position.seats[1]?.name == "P2" && position.seats[3]?.guest?.absence == .standIn)
        #expect(room.state.bans.removed == [10_003])
        #expect(room.state.spectators.all.first?.request?.name == "P5")
    }

    @Test func `a damaged record is refused or gives a room that ends`() {
        let (running, over) = (evening(), evening())
        over.playMatch()
        var generator = SplitMix64(seed: testSeed)
        for stage in [running, over] {
            let original = stage.room.record(at: stage.now)
            let end = 3 + stage.room.table.snapshot(at: stage.now.tableTime).count
            for _ in 0..<300 {
                var record = original
                record[.random(in: 10..<record.count, using: &generator)] ^=
                    1 << Int.random(in: 0..<8, using: &generator)
                record.replaceSubrange(3..<end, with: Self.snapshot(body: Array(record[10..<end])))
                guard
                    var room = try? Room(
                        record: record, revision: 1, settings: RoomSettings(), now: 0)
                else { continue }
                _ = ServerMessage.replay(re: 1, hand: 1, of: room.table.log)
                var (effects, now) = ([RoomEffect](), Instant.origin)
                for _ in 0..<1_000 where !room.hasEnded {
                    room.finish(reportsResults: false, using: &generator, effects: &effects)
                    now = max(now, room.nextDeadline ?? now)
                    room.begin(at: now, tokens: TokenIssuer(sealer: stage.sealer))
                    room.advance(using: &generator)
                }
                #expect(room.hasEnded, "SEED=\(testSeed)")
            }
        }
    }

    @Test func `copies stay small in a long match, and a crowded room fits a record`() {
        let stage = TableStage(players: 4) { $0.target = 25 }
        stage.ask(stage[0], .start)
        let codec = CopyCodec()
        var (base, sizes) = ([UInt8](), [Int]())
        stage.play {
            let record = stage.room.record(at: stage.now)
            sizes.append(codec.compress(record, against: base).count)
            base = record
            return stage.position.isOver
        }
        let median = sizes.sorted()[sizes.count / 2]
        print("a move: median \(median) bytes, last record \(base.count)")
        #expect(median <= 96)
        let name = String(repeating: "🂡", count: 24)
        for _ in 0..<42 { stage.send(stage[0], .say(name)) }
        for _ in 0..<RoomSettings.spectatorsMax {
            stage.ask(stage.watch(), .sit(nil, name: name, picture: 0))
        }
        // The rest is for the 73 hands of three players, long names and the bans.
        #expect(stage.room.record(at: stage.now).count < PeerFrame.recordBytesMax - 6_000)
    }

    private static func snapshot(body: [UInt8]) -> [UInt8] {
        var writer = WireWriter()
        writer.byte(1)
        writer.fixed(snapshotChecksum(body))
        writer.bytes(body)
        return writer.bytes
    }
}
