import Core
import Link
import Platform
import TestSupport
import Testing

@testable import Monitoring

/// Tests of the count of rooms that ended with their servers.
@Suite struct RoomLossTests {
    private struct Server {
        var rooms: Int
        var instance: UInt64 = 1
        var startedAt = -100
        var totals = Counts()
    }

    private var meter = RoomLossMeter()
    private var servers = ["s1": Server(rooms: 10), "s2": Server(rooms: 20)]
    private var second = 0
    private var hasMajority = true
    private var sum = Counts()

    private mutating func run(_ seconds: Int) {
        for _ in 0..<seconds {
            second += 1
            for (name, server) in servers {
                let metrics = ReportedMetrics(
                    instance: server.instance, uptimeSeconds: second - server.startedAt,
                    totals: server.totals)
                meter.receive(
                    metrics, rooms: server.rooms, of: NodeID(name: name), at: .seconds(second))
            }
            let present = Set(servers.keys.map { NodeID(name: $0) })
            var increase = Counts()
            meter.settle(&increase, present: hasMajority ? present : nil, at: .seconds(second))
            sum += increase
        }
    }

    @Test mutating func `the rooms of servers that all end are lost, once`() {
        run(3)
        servers = ["s1": Server(rooms: 0, instance: 2, startedAt: second)]
        run(60)
        #expect(sum == Counts([.roomsLost: 30, .matchesLost: 30]))
        // Players who return make a server count some of the same rooms.
        var late = Counts([.roomsLost: 32, .matchesLost: 32])
        meter.settle(&late, present: [NodeID(name: "s1")], at: .seconds(second))
        #expect(late == Counts([.roomsLost: 2, .matchesLost: 2]))
    }

    @Test(arguments: [(10, 0), (9, 0), (4, 6)])
    mutating func `rooms that another server takes over are not lost`(taken: Int, lost: Int) {
        run(3)
        servers["s1"] = nil
        run(2)
        servers["s2"]?.totals[.roomsTakenOver] = taken
        run(60)
        #expect(sum[.roomsLost] == lost)
    }

    @Test mutating func `stored rooms are not lost while they wait, nor when they are restored`() {
        run(3)
        servers = ["s1": Server(rooms: 0, instance: 2, startedAt: second)]
        for _ in 0..<150 {
            let store = ReportedMetrics.Store(
                rooms: 25, orphans: 25, bytes: 1, writeP99Seconds: nil)
            meter.receive(store, at: .seconds(second))
            run(1)
        }
        #expect(sum[.roomsLost] == 0)
        servers["s1"]?.totals[.roomsRestored] = 25
        run(60)
        #expect(sum[.roomsLost] == 5)
    }

    @Test mutating func `restarts in quick succession lose no restored room`() {
        run(3)
        for instance: UInt64 in 2...4 {
            let stored = meter.holdings
            meter = RoomLossMeter()
            for holding in stored { meter.restore(holding) }
            let totals = Counts([.roomsRestored: 30])
            servers = [
                "s1": Server(rooms: 30, instance: instance, startedAt: second, totals: totals)
            ]
            run(4)
        }
        run(60)
        #expect(sum[.roomsLost] == 0)
    }

    @Test mutating func `earlier takeovers hide no loss`() {
        servers["s2"]?.totals[.roomsTakenOver] = 50
        run(30)
        servers["s1"] = nil
        run(60)
        #expect(sum[.roomsLost] == 10)
    }

    @Test mutating func `neither a node that is cut off nor a new instance number loses rooms`() {
        run(3)
        let all = servers
        (servers, hasMajority) = ([:], false)
        run(60)
        (servers, hasMajority) = (all, true)
        servers["s1"]?.instance = 2
        run(60)
        #expect(sum == Counts())
    }

    @Test mutating func `a restarted scaler counts what no server has continued`() throws {
        run(3)
        let folder = try TemporaryFolder()
        var file = HoldingsFile(in: folder.path)
        try file.save(meter.holdings)
        let path = "\(folder.path)/history/rooms.jsonl"
        let more =
            #"{"node":"7","instance":"1","rooms":5,"inherited":0,"at":3000}"# + "\n{\"rooms\":-1}"
        try AtomicFile.write(File.read(path, bytesMax: 1 << 20) + more.utf8, to: path)
        // Holdings that have not changed are not written again.
        try file.save(meter.holdings)
        (meter, second, servers["s1"]) = (HoldingsFile(in: folder.path).load(), 100, nil)
        servers["s2"]?.totals[.roomsTakenOver] = 10
        run(60)
        #expect(sum[.roomsLost] == 5)
    }
}
