import Core
import Game
import Gossip
import JSON
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// Tests that a client's new session takes the place of the former one.
@Suite struct MoveTests {
    private let stage = TableStage(players: 2) { $0.target = 25 }

    init() {
        stage.ask(stage[0], .start)
        stage.play { stage.position.hand?.ply ?? 0 > 0 }
    }

    private func move(_ former: TableClient, from version: UInt64? = nil) -> TableClient {
        let client = stage.connect(former.profile.key)
        client.inherit(from: former)
        return stage.attach(client, .replace(former.session, version: version ?? former.version))
    }

    private var line: [String] {
        stage[0].latest("latecomers")?["waiting"]?.array?.compactMap { $0["name"]?.string } ?? []
    }

    @Test func `the others get no event when a player resumes beside the open connection`() {
        let version = stage.room.table.version
        let moved = stage.resume(stage[0])
        #expect(moved.reply["resumed"] == true && stage[0].closeCode == .takenOver)
        #expect(stage.room.table.version == version)
    }

    @Test func `a spectator keeps the place in line, and gets the events that were under way`()
        throws
    {
        let (first, second) = (stage.watch(), stage.watch())
        #expect(stage.sit(first) == "queued" && stage.sit(second) == "queued")
        let (before, version) = (line, first.version)
        stage.play { stage.room.table.version > version }
        let moved = move(first, from: version)
        #expect(moved.reply["resumed"] == true && moved.version == second.version)
        #expect(first.closeCode == .takenOver)
        #expect(line == before && before.count == 2)
        let counts = second.messages.compactMap { $0["type"] == "spectators" ? $0["count"] : nil }
        #expect(counts.allSatisfy { $0 == 2 })
        try stage.takeOver()
        #expect(stage.admit(moved) == "ok" && moved.seat != nil)
    }

    @Test func `a ticket works once, also if the answer is lost, and never gives a seat`() {
        let spectator = stage.watch()
        let moved = move(spectator)
        stage.attach(moved, .replace(spectator.session, version: spectator.version))
        #expect(moved.isIn && stage.room.state.audience.spectatorCount == 1)
        #expect(move(spectator).refusal == .badToken)
        #expect(move(stage[0]).refusal == .badToken && stage[0].isIn)
    }

    @Test(arguments: [nil, "gold"])
    func `a queued player keeps the position, and can't move from a session that has gone`(
        pool: String?
    ) {
        let (server, old, new) = (NodeID(rawValue: 9), GatewayID(1), GatewayID(2))
        var service = LobbyService(on: server, seed: 1, draws: Randomness(seed: 1))
        let view = View(
            number: 1, lineage: 1, servers: [.init(id: server, instance: 1)], voters: Voters([]))
        _ = service.install(view, owner: server)
        func seek(_ number: UInt64, at gateway: GatewayID, replacing former: UInt64? = nil)
            -> [LobbyEffect]
        {
            let frame = GatewayFrame.seek(
                SessionID(number), id: 1, name: "Ana",
                user: pool.map { SignedUser(id: "u\(former ?? number)", pool: $0) },
                replaces: former.map(SessionID.init))
            let full = NodeReport.Load(players: 9, capacity: 9)
            return service.receive(frame, from: gateway, region: "", load: full, now: 0)
        }
        for number: UInt64 in 1...3 { _ = seek(number, at: old) }
        #expect(
            seek(4, at: new, replacing: 2) == [
                LobbyEffect(old, .close(SessionID(2), .takenOver)),
                LobbyEffect(new, .queued(SessionID(4), id: 1, position: 2)),
            ])
        #expect(
            seek(5, at: new, replacing: 2) == [LobbyEffect(new, .refused(SessionID(5), .badToken))])
    }
}
