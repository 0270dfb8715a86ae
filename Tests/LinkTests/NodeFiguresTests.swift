import Core
import Gossip
import Testing

@testable import Link

@Suite struct NodeFiguresTests {
    private let figures = NodeFigures(
        node: "auto-1", instance: 1_764_000_000_000_000,
        values: [0: 0.25, 5: 120, 13: 1e9],
        digest: NodeDigest(
            connections: 120, cpuPermille: 250, memoryBytes: 24 << 20,
            alarms: [
                AlarmDigest(name: "one", isCritical: true, text: "first", ageSeconds: 3_600),
                AlarmDigest(name: "two", isCritical: false, text: "second"),
            ]))

    @Test func `figures, words and weights come out as they went in`() throws {
        #expect(try NodeFigures(decoding: figures.encode().span.bytes) == figures)
        let word = ScalerMessage(scaler: NodeID(name: "s1"), bytes: Array("{}".utf8))
        #expect(try ScalerMessage(decoding: word.encode().span.bytes) == word)
        for weight in [0, 1, ServerWeight.max] as [UInt32] {
            let bytes = ServerWeight.encode(weight)
            #expect(try ServerWeight.decode(bytes.span.bytes) == weight)
        }
    }

    @Test func `what a newer node adds at the end is skipped, and what is cut is refused`() throws {
        let bytes = figures.encode()
        let longer = bytes + [1, 2, 3]
        #expect(try NodeFigures(decoding: longer.span.bytes) == figures)
        let older = bytes.count - supplementBytesCount
        for count in bytes.indices where count != older {
            let cut = Array(bytes.prefix(count))
            #expect(throws: WireError.self) { try NodeFigures(decoding: cut.span.bytes) }
        }
    }

    /// The supplement's length, the number of alarms, an age of two bytes, an unknown age, and no
    /// policy.
    private let supplementBytesCount = 6

    @Test func `figures and loads of version 0.1.0, which end before the supplement, are read`()
        throws
    {
        var expected = figures
        expected.digest.alarms[0].ageSeconds = nil
        let older = Array(figures.encode().dropLast(supplementBytesCount))
        #expect(try NodeFigures(decoding: older.span.bytes) == expected)

        let node = NodeID(name: "s1")
        let load = ServerLoad(
            players: 7, capacity: 100, pausedRooms: 2, digests: [node: figures.digest])
        let olderLoad = Array(load.encode().dropLast(supplementBytesCount))
        let read = try ServerLoad(decoding: olderLoad.span.bytes)
        #expect(read.pausedRooms == 2 && read.digests == [node: expected.digest])
    }

    @Test func `what no node writes is refused`() {
        func refused(_ write: (inout WireWriter) -> Void) -> Bool {
            var writer = WireWriter()
            write(&writer)
            let bytes = writer.bytes
            return (try? NodeFigures(decoding: bytes.span.bytes)) == nil
        }
        func entry(_ writer: inout WireWriter, _ number: UInt8, _ value: Double) {
            writer.byte(number)
            writer.fixed(value.bitPattern)
        }
        func head(_ writer: inout WireWriter, _ name: String, _ count: Int) {
            writer.text(name)
            writer.fixed(UInt64(1))
            writer.count(count)
        }
        #expect(
            !refused {
                head(&$0, "a", 0)
                // An empty digest.
                $0.raw([0, 0, 0, 0, 0])
            })
        #expect(refused { head(&$0, "", 0) })
        #expect(refused { head(&$0, String(repeating: "a", count: 64), 0) })
        #expect(refused { head(&$0, "a", 65) })
        #expect(
            refused {
                head(&$0, "a", 2)
                entry(&$0, 7, 1)
                entry(&$0, 7, 2)
            })
        #expect(
            refused {
                head(&$0, "a", 1)
                entry(&$0, 7, .infinity)
            })
        let heavy = [UInt8]([0xE9, 0x07])
        #expect(throws: WireError.self) { try ServerWeight.decode(heavy.span.bytes) }
    }

    @Test func `a server's load brings what it and others take of their machines`() throws {
        let (own, balancer) = (NodeID(name: "s1"), NodeID(name: "b1"))
        let load = ServerLoad(
            players: 7, capacity: 100, pausedRooms: 2, queue: 3,
            digests: [
                own: figures.digest, balancer: NodeDigest(connections: 900, memoryBytes: 30 << 20),
            ])
        #expect(try ServerLoad(decoding: load.encode().span.bytes) == load)
        let board = LoadBoard()
        board.note(load, of: own)
        #expect(board.digest(of: balancer)?.connections == 900)
        #expect(board.digest(of: NodeID(name: "b2")) == nil)
    }

    @Test func `the policy of the scaler that acts comes with its digest`() throws {
        let policy = PolicyDigest(
            name: "predictive", file: "/etc/hokmd/policy.yaml", milliseconds: 1_764_000_000_000,
            refusal: "policy.yaml:4:18: unknown key 'mux'")
        var scaling = figures
        scaling.digest.scaler = ScalerDigest(
            instances: 2, decision: nil, action: nil, policy: policy)
        #expect(try NodeFigures(decoding: scaling.encode().span.bytes) == scaling)
        let node = NodeID(name: "s1")
        let load = ServerLoad(players: 7, capacity: 100, digests: [node: scaling.digest])
        #expect(try ServerLoad(decoding: load.encode().span.bytes) == load)
    }

    @Test func `a server of no weight is the last that is chosen`() {
        let full = ServerLoad(players: 99, capacity: 100)
        let shunned = ServerLoad(players: 0, capacity: 100, weight: 0)
        #expect(shunned.fill > full.fill)
        #expect(ServerLoad(players: 10, capacity: 100, weight: 2).fill == 0.05)
    }

    @Test func `a load that is too old is not the present one`() {
        let board = LoadBoard()
        let node = NodeID(name: "s1")
        #expect(board.load(of: node, within: .seconds(3_600)) == nil)
        board.note(ServerLoad(players: 1, capacity: 2), of: node)
        #expect(board.load(of: node, within: .seconds(3_600))?.players == 1)
        #expect(board.load(of: node, within: .nanoseconds(-1)) == nil)
        #expect(board[node]?.players == 1)
    }
}
