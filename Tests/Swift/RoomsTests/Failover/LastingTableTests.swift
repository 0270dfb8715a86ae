import Core
import Game
import Gossip
import Link
import PlayerProtocol
import TestSupport
import Testing

@testable import RoomMessages
@testable import Rooms

/// A friends' table has one room after another under the same code.
@Suite struct LastingTableTests {
    @Test(arguments: 0..<Rounds.sample(of: 1_000))
    func `friends meet in one room, however often it ends and whichever server fails`(run: Int) {
        var evenings = Evenings(seed: testSeed &+ UInt64(run) &* 7_919)
        for _ in 0..<6 { evenings.play() }
        #expect(evenings.stage.oracle.faults == [], "seed \(testSeed), run \(run)")
    }

    @Test func `after a restart, a link finds the stored room and not an earlier or a new one`()
        throws
    {
        let stage = DiskStage()
        let node = stage.add()
        stage.agree()
        stage.players = (0..<2).map { _ in
            .init(session: SessionID(0), profile: opening(stage.code))
        }
        stage.attach(0, .join(name: "Ana", nil))
        stage.input(0, .leave)
        #expect(stage.table == nil)
        stage.attach(0, .join(name: "Ben", nil))
        stage.restart(node)
        stage.attach(1, .join(name: "Cem", nil))
        let seats = try #require(stage.table).position.seats
        #expect(seats[0]?.name == "Ben" && seats[1]?.name == "Cem" && seats[2] == nil)
    }

    @Test func `a link neither enters nor replaces the room of another table`() throws {
        let code = RoomCode("K7M2QX")!
        let stage = ClusterStage.hosting(code, servers: 2)
        let owner = try #require(stage.owner(of: code))
        for attach in [Attach.watch, .join(name: "Ben", nil)] {
            stage.act(owner) {
                $0.receive(
                    .attach(SessionID(9), id: 1, code, attach, opening(code)),
                    from: stage.gateway, now: stage.now)
            }
            stage.sessions[SessionID(9)] = FakeSession(id: SessionID(9), room: code, first: attach)
            stage.sessions[SessionID(9)]?.route = owner
            stage.runUntilIdle(50)
        }
        #expect(stage.oracle.faults.map { $0.hasSuffix("noSuchRoom") } == [true, true])
    }
}

private func opening(_ code: RoomCode) -> ClientProfile {
    var profile = ClientProfile()
    profile.table = LinkRequest(TableLink(room: code, instance: 1), options: TableOptions())
    return profile
}

private struct Evenings {
    let stage: ClusterStage
    private var generator: SplitMix64
    private let code: RoomCode
    private var visitors = 0
    private var nextServer: UInt64 = 10

    init(seed: UInt64) {
        generator = SplitMix64(seed: seed)
        code = .random(using: &generator)
        stage = ClusterStage(servers: .random(in: 3...5, using: &generator), seed: seed)
        stage.runUntilIdle(100)
    }

    /// Three friends arrive at random moments of one failure. Then they leave, and the next evening
    /// begins while their room is still ending.
    mutating func play() {
        var steps: [(inout Evenings) -> Void] = [
            { $0.arrive() }, { $0.arrive() }, { $0.arrive() }, { $0.fail() },
        ]
        steps.shuffle(using: &generator)
        for step in steps {
            step(&self)
            stir()
        }
        settle()
        let friends = (visitors - 2...visitors).compactMap { stage.sessions[SessionID(UInt64($0))] }
        let instances = Set(friends.map { $0.attached?.roomInstance })
        stage.oracle.expect(
            friends.allSatisfy(\.isIn) && instances.count == 1,
            "visitor \(visitors): in \(friends.map(\.isIn)), rooms \(instances)")
        let link = stage.owner(of: code).flatMap { stage.servers[$0]?.manager.rooms[code] }?.room
            .state.link
        stage.oracle.expect(link == opening(code).table?.link, "the room has lost its link")
        for friend in friends {
            let frame = GatewayFrame.input(friend.id, id: nil, code, index: 1, .leave)
            stage.post(.toRoom(frame), from: nil, to: friend.route)
        }
        while friends.contains(where: { stage.sessions[$0.id]?.isClosed == false }), deliver() {}
    }

    private mutating func arrive() {
        visitors += 1
        stage.player(visitors, in: code, .join(name: "P", nil), as: opening(code))
    }

    /// A holder of the room dies or sleeps through its removal, or nothing happens.
    private mutating func fail() {
        let victim = stage.gatewayMap.holders(of: code).randomElement(using: &generator)!
        switch Int.random(in: 0..<3, using: &generator) {
        case 0: stage.kill(victim)
        case 1: stage.servers[victim]?.isPaused = true
        default: return
        }
        stir()
        nextServer += 1
        if stage.servers[victim] == nil { stage.add(nextServer) }
        agree(on: stage.instances.filter { $0 != victim })
        stir()
        stage.servers[victim]?.isPaused = false
    }

    private func agree(on servers: [ServerInstance]) {
        stage.agree(on: servers.map { View.Server(id: $0.id, instance: $0.instance) })
    }

    private mutating func stir() {
        for _ in 0..<Int.random(in: 0...60, using: &generator) {
            switch Int.random(in: 0..<12, using: &generator) {
            case 0: stage.installAtGateway()
            case 1: stage.tick(30)
            case 2, 3:
                let server = stage.instances.randomElement(using: &generator)!
                if stage.servers[server]?.isPaused == false { stage.install(at: server) }
            default: _ = deliver()
            }
        }
    }

    private mutating func deliver() -> Bool {
        guard let connection = stage.open.randomElement(using: &generator) else { return false }
        stage.deliver(on: connection)
        return true
    }

    private func settle() {
        for round in 0..<2 {
            if round == 1, stage.view.servers.count < stage.instances.count {
                agree(on: stage.instances)
            }
            for server in stage.instances { stage.install(at: server) }
            stage.installAtGateway()
            stage.runUntilIdle(1_000)
        }
    }
}
