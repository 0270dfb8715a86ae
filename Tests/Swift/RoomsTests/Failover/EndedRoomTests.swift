import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// A server returns with an old copy, and the room's later holders have none to offer.
@Suite struct EndedRoomTests {
    private let code = RoomCode("ABC234")!
    private let stage: ClusterStage
    /// The four servers, in the order in which they would own the room.
    private var ranked: [ServerInstance] = []

    init() {
        stage = ClusterStage.hosting(code, servers: 4)
        while ranked.count < 4 {
            let rest = stage.view.servers.filter { !ranked.contains($0.serverInstance) }
            var map = ServerMap()
            map.learn(
                View(number: 1, lineage: stage.view.lineage, servers: rest, voters: Voters([])))
            ranked += map.holders(of: code)
        }
    }

    private var isRunning: Bool { stage.servers.values.contains { $0.manager.roomCount > 0 } }
    private var isGone: Bool { stage.servers.values.allSatisfy(\.manager.holdsNothing) }

    private func install(_ ranks: [Int]) {
        stage.agree(on: ranks.map { .init(id: ranked[$0].id, instance: ranked[$0].instance) })
        for rank in ranks { stage.install(at: ranked[rank]) }
        stage.installAtGateway()
    }

    private func agree(on ranks: Int...) {
        install(ranks)
        stage.runUntilIdle(200)
    }

    private func cutOff(_ rank: Int) {
        for other in stage.instances { stage.disconnect(ranked[rank], other) }
    }

    private func reconnect(_ rank: Int) {
        for other in stage.instances where other != ranked[rank] {
            stage.connect(ranked[rank], other)
        }
    }

    private func endRoom(at rank: Int) {
        stage.act(ranked[rank]) { $0.change(code) { $0.end("over") } }
        stage.runUntilIdle(200)
        #expect(stage.servers[ranked[rank]]?.manager.counters[.roomsEnded] == 1)
    }

    /// The room goes on without its first owner, and ends. Then its second owner dies.
    private func endBehindFirstOwner() {
        cutOff(0)
        agree(on: 1, 2, 3)
        stage.say("one", by: SessionID(1))
        stage.runUntilIdle(200)
        endRoom(at: 1)
        stage.kill(ranked[1])
    }

    /// Both holders miss a view, whose servers never get the room.
    private func skipView() {
        cutOff(0)
        stage.kill(ranked[1])
        agree(on: 2, 3)
    }

    @Test(arguments: [0, RoomSettings.newestCopyWaitMax * 2])
    func `a former owner does not continue a room whose end only a successor remembers`(
        absence: Duration
    ) {
        endBehindFirstOwner()
        stage.now += absence
        reconnect(0)
        agree(on: 0, 2, 3)
        #expect(isGone && stage.servers[ranked[0]]?.manager.counters[.roomsTakenOver] == 0)
    }

    @Test func `a new owner does not continue from a successor that missed the room's end`() {
        agree(on: 1, 2)
        cutOff(2)
        stage.act(ranked[1]) { $0.change(code) { $0.end("over") } }
        stage.runUntilIdle(200)
        #expect(stage.servers[ranked[1]]?.manager.counters[.roomsEnded] == 0)
        stage.connect(ranked[0], ranked[2])
        agree(on: 0, 1, 2)
        #expect(isGone)
    }

    @Test func `a room waits if its later holder may have forgotten its end`() {
        endBehindFirstOwner()
        stage.act(ranked[2]) {
            for number in 0..<UInt32(20_000) {
                $0.copies.drop(RoomCode(number: number)!, through: 2, now: stage.now)
            }
        }
        reconnect(0)
        agree(on: 0, 2, 3)
        #expect(!isRunning)
        let takeover = stage.servers[ranked[0]]?.manager.takeovers.pending[code]
        #expect(takeover?.possiblyStaleSince != nil)
    }

    @Test func `a room continues if its later holders never got it`() {
        skipView()
        reconnect(0)
        agree(on: 0, 2, 3)
        stage.say("one", by: SessionID(1))
        stage.runUntilIdle(1_000)
        #expect(stage.oracle.wasReceived("one"))
    }

    /// Delivers frames until the owner has asked for tombstones.
    private func deliverUntilAsked() -> Set<ServerInstance> {
        while let connection = stage.open.first {
            stage.deliver(on: connection)
            let asked = stage.servers[ranked[0]]?.manager.takeovers.pending[code]?.asked ?? []
            if !asked.isEmpty { return asked }
        }
        return []
    }

    @Test func `a request that is lost with its link is repeated`() {
        skipView()
        reconnect(0)
        install([0, 2, 3])
        #expect(!deliverUntilAsked().isEmpty)
        cutOff(0)
        stage.runUntilIdle(200)
        #expect(!isRunning)
        reconnect(0)
        stage.runUntilIdle(200)
        #expect(isRunning)
    }

    @Test func `a room that moves to a joining server needs no tombstone`() {
        agree(on: 0, 1, 2)
        stage.agree(on: stage.view.servers.filter { $0.id != ranked[0].id })
        for server in ranked { stage.install(at: server) }
        stage.runUntilIdle(200)
        install([0, 1, 2])
        #expect(deliverUntilAsked().isEmpty)
        #expect(stage.servers[ranked[0]]?.manager.roomCount == 1)
    }

    @Test func `the entry of a room's later epoch is kept as long as a new one`() {
        var ended = EndedRooms()
        ended.add(code, epoch: 1, at: 0)
        for number in 0..<UInt32(20_000) {
            ended.add(RoomCode(number: number)!, epoch: 1, at: 0)
            if number == 10_000 { ended.add(code, epoch: 9, at: 0) }
        }
        #expect(ended.epoch(of: code) == 9 && ended.forgotten == 1)
    }

    @Test func `a request and its tombstone are read as they were written`() throws {
        let tombstone = Tombstone(obsoleteThrough: 300, forgottenThrough: 7)
        let frames: [PeerFrame] = [.tombstoneRequested(code), .tombstone(code, tombstone)]
        let bytes = FrameBatch.encode(frames, view: 301)[0]
        let batch = try FrameBatch<PeerFrame>(decoding: bytes.span.bytes)
        #expect(batch.frames == frames)
    }
}
