import Core
import TestSupport
import Testing

@testable import Game

@Suite struct SnapshotTests {
    /// Tables at all stages of a match, with chat, lost connections and bots.
    private func tables(seed: UInt64, name: String = "Maryam") throws -> [Table] {
        var generator = SplitMix64(seed: seed)
        var options = TableOptions()
        options.target = 3
        options.botsAfterSeconds = 20
        var table = Table(
            identity: TableIdentity(
                room: .random(using: &generator), options: options, secret: .of(&generator)))
        var all = [table]
        for seat in Seat.all {
            try table.apply(.sit(name: name), by: seat, at: 10)
            all.append(table)
        }
        try table.apply(.start, by: Seat.all[0], at: 20)
        var step = 0
        while let (action, seat) = table.randomMove(using: &generator) {
            all.append(table)
            try table.apply(action, by: seat, at: Milliseconds(step))
            step += 1
            if step % 37 == 0 { try table.apply(.say("سلام"), by: Seat.all[1], at: 30) }
            if step == 50 { try table.apply(.presence(online: false), by: Seat.all[3], at: 30) }
            if step == 70 { try table.apply(.leave, by: Seat.all[2], at: 30) }
        }
        return all + [table]
    }

    /// The part after the format, the checksum and the length.
    private func body(of snapshot: [UInt8]) throws -> [UInt8] {
        let rest = Array(snapshot[5...])
        var reader = WireReader(rest.span.bytes)
        return Array(snapshot.suffix(try reader.count(max: snapshot.count)))
    }

    @Test func `a truncated snapshot is refused`() throws {
        for table in try tables(seed: 1).enumerated().filter({ $0.offset % 15 == 0 }) {
            let bytes = table.element.snapshot(at: 40)
            for length in 0..<bytes.count {
                #expect(throws: SnapshotError.self) {
                    try Table(snapshot: Array(bytes[..<length]), at: 0)
                }
            }
            #expect(throws: SnapshotError.self) { try Table(snapshot: bytes + [0], at: 0) }
        }
    }

    @Test func `a damaged snapshot is refused or gives a table that works`()
        throws
    {
        var generator = SplitMix64(seed: 2)
        let originals = try tables(seed: 3).map { $0.snapshot(at: 40) }
        var accepted = 0
        for _ in 0..<Rounds.sample(of: 100_000) {
            var bytes = originals.randomElement(using: &generator)!
            let headBytes = 7
            for _ in 0..<Int.random(in: 1...3, using: &generator) {
                let index = Int.random(in: headBytes..<bytes.count, using: &generator)
                bytes[index] = .random(in: 0...255, using: &generator)
            }
            if !originals.contains(bytes) {
                #expect(throws: SnapshotError.self) { try Table(snapshot: bytes, at: 0) }
            }
            // With the right checksum, the damaged body is parsed as well.
            let body = try body(of: bytes)
            let checksum = snapshotChecksum(body)
            for index in 0..<4 {
                bytes[1 + index] = UInt8(truncatingIfNeeded: checksum >> (8 * UInt32(index)))
            }
            guard var table = try? Table(snapshot: bytes, at: 0) else { continue }
            accepted += 1
            for _ in 0..<5 {
                guard let (action, seat) = table.randomMove(using: &generator) else { break }
                try table.apply(action, by: seat, at: 0)
            }
            _ = table.snapshot(at: 0)
        }
        // Some changes are valid, for example those of a name or the seed.
        #expect(accepted > Rounds.sample(of: 1_000))
    }

    @Test(arguments: ["n", "ن"])
    func `a running table with the longest Latin or Persian names fits into 400 bytes`(
        letter: String
    ) throws {
        let name = String(repeating: letter, count: 24)
        let sizes = try tables(seed: 4, name: name).filter { $0.position.isRunning }
            .map { $0.snapshot(at: 40).count }
        #expect(try #require(sizes.max()) <= 400)
    }

    @Test func `a snapshot above the size limit is refused`() {
        let bytes = [UInt8](repeating: 1, count: Table.snapshotBytesMax + 1)
        #expect(throws: SnapshotError.oversized) { try Table(snapshot: bytes, at: 0) }
    }

    @Test func `an unknown format is reported with its number`() throws {
        var bytes = try tables(seed: 1)[0].snapshot(at: 0)
        bytes[0] = 3
        #expect(throws: SnapshotError.unknownFormat(3)) { try Table(snapshot: bytes, at: 0) }
    }

    @Test func `fields that a newer node adds at the end are skipped`() throws {
        let table = try tables(seed: 5)[30]
        let bytes = table.snapshot(at: 40)
        let body = try body(of: bytes) + [9, 9, 9]
        var writer = WireWriter()
        writer.byte(1)
        writer.fixed(snapshotChecksum(body))
        writer.bytes(body)
        #expect(try Table(snapshot: writer.bytes, at: 0).snapshot(at: 0) == bytes)
    }

    /// If a successor cannot read its copy, the room is lost when the owner fails.
    @Test(arguments: 0..<6)
    func `a snapshot can be read at any moment of a long match`(run: Int) throws {
        var generator = SplitMix64(seed: testSeed &+ UInt64(run))
        var options = TableOptions()
        options.target = [1, 7, 25][run % 3]
        options.turnSeconds = [300, 0, 1].randomElement(using: &generator)!
        var table = Table(
            identity: TableIdentity(
                room: .random(using: &generator), options: options, secret: .of(&generator)))
        var now: Milliseconds = 0
        for step in 0..<3_000 {
            let seat = Seat.all.randomElement(using: &generator)!
            let text = String(
                repeating: ["x", "ش", "😀"].randomElement(using: &generator)!,
                count: .random(in: 1...200, using: &generator))
            let next: (Action, Seat)? =
                switch Int.random(in: 0..<20, using: &generator) {
                case 0: (.say(text), seat)
                case 1: (.emote(String(text.prefix(24))), seat)
                case 2: (.presence(online: .random(using: &generator)), seat)
                case 3: (.sit(name: String(text.prefix(24))), seat)
                case 4: step % 50 == 0 ? (.leave, seat) : nil
                case 5: (.start, seat)
                default: table.randomMove(using: &generator)
                }
            if let (action, seat) = next { _ = try? table.apply(action, by: seat, at: now) }
            now += .random(in: 0...2_000, using: &generator)
            if step % 7 == 0 {
                table.postponeDeadline(by: .random(in: 0...400_000, using: &generator), at: now)
            }
            guard step % 5 == 0 else { continue }
            let written = table.snapshot(at: now)
            let copy = try Table(snapshot: written, at: now)
            #expect(copy.snapshot(at: now) == written, "seed \(testSeed), step \(step)")
            if step % 100 == 0 { table = copy }
        }
        #expect(table.version > 200, "seed \(testSeed)")
    }

    @Test func `a turn that began during a pause gets its full time, but not more`() throws {
        var generator = SplitMix64(seed: 7)
        var table = try Table.started(using: &generator)
        table.postponeDeadline(by: 5_000, at: 12_000)
        #expect(table.remaining(at: 12_000) == 23_000)
        table.postponeDeadline(by: 60_000, at: 12_000)
        #expect(table.remaining(at: 12_000) == 30_000)
    }

    @Test func `a snapshot keeps the time left for a turn, whatever the other node's clock`() throws
    {
        var generator = SplitMix64(seed: 6)
        let table = try Table.started(using: &generator)
        #expect(table.remaining(at: 12_000) == 18_000)
        let copy = try Table(snapshot: table.snapshot(at: 12_000), at: 900_000)
        #expect(copy.remaining(at: 900_000) == 18_000)
        #expect(copy.deadline == 918_000)
    }
}
