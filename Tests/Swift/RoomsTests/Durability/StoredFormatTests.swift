import Core
import Game
import Glibc
import Gossip
import Link
import Platform
import TestSupport
import Testing

@testable import Rooms

@Suite struct StoredFormatTests {
    /// A keeper's header and its one record, each with its length. `UPDATE=1` writes a missing file.
    private let path = Checkout.root + "/Tests/Fixtures/Formats/0.3.0/keeper"

    @Test func `a room that release 0_3_0 stored is restored`() throws {
        let stage = DiskStage()
        let node = stage.add()
        stage.seatFour()
        stage.finishHand()
        stage.play(7)
        let before = try #require(stage.table)
        if getenv("UPDATE") != nil, access(path, F_OK) != 0 {
            var writer = WireWriter()
            writer.bytes(node.header ?? [])
            writer.bytes(node.records[stage.code.number] ?? [])
            try AtomicFile.write(writer.bytes, to: path)
        }
        stage.kill(node)
        let bytes = try File.read(path, bytesMax: 1 << 16)
        var reader = WireReader(bytes.span.bytes)
        node.header = try reader.bytes(max: bytes.count)
        node.records = [stage.code.number: try reader.bytes(max: bytes.count)]
        stage.restart(node)
        stage.resumeAll()
        #expect(stage.table?.version == before.version)
        #expect(stage.table?.snapshot(at: 0) == before.snapshot(at: 0))
    }
}
