import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import Rooms

/// A server next to clients and servers that have only level 1.
@Suite final class MixedVersionsTests {
    private let stage = ClusterStage(servers: 3)
    private let code = RoomCode("ABC234")!
    private var house = TableOptions()
    private var hosted = TableOptions()
    private let owner: ServerInstance
    private let successor: ServerInstance
    /// The server that does not hold the room.
    private let third: ServerInstance

    init() {
        hosted.isHosted = true
        hosted.isPublic = true
        house = hosted
        house.houseRules.players = 3
        let holders = stage.gatewayMap.holders(of: code)
        (owner, successor) = (holders[0], holders[1])
        third = stage.instances.first { !holders.contains($0) }!
        stage.runUntilIdle(100)
    }

    private var options: TableOptions? {
        stage.servers[owner]?.host.rooms[code]?.room.table.identity.options
    }

    private func markOld(_ server: ServerInstance) {
        for other in stage.instances where other != server {
            stage.act(other) { $0.reached(server, version: 1, now: stage.now) }
        }
    }

    /// Sends a frame to the owner and returns the answers.
    @discardableResult
    private func send(_ frame: GatewayFrame) -> [RoomFrame] {
        stage.post(.toRoom(frame), from: nil, to: owner)
        var answers: [RoomFrame] = []
        while let connection = stage.open.first {
            if connection.target != nil {
                stage.deliver(on: connection)
            } else if case .toGateway(let answer)? = stage.queues.removeFirst(on: connection) {
                answers.append(answer)
            }
        }
        return answers
    }

    /// - Returns: the error, if the session is refused.
    private func enter(_ attach: Attach, session: UInt64 = 1, level: Int = 2) -> ErrorCode? {
        let answers = send(
            .attach(SessionID(session), id: nil, code, attach, ClientProfile(level: level)))
        for case .refused(_, let error) in answers { return error }
        return nil
    }

    @Test func `neither quick nor a client of level 1 enters a table with house rules`() {
        #expect(enter(.create(name: "A", house), level: 1) == .needsLevel2)
        #expect(enter(.create(name: "A", house)) == nil)
        #expect(enter(.quick(name: "B", isNew: false), session: 2) == .roomFull)
        #expect(enter(.join(name: "B", nil), session: 2, level: 1) == .needsLevel2)
        #expect(enter(.watch, session: 2, level: 1) == .needsLevel2)
        #expect(enter(.join(name: "B", nil), session: 2) == nil)
        #expect(stage.vacancies.allSatisfy { $0.freeSeats == 0 })
    }

    @Test(arguments: [1, 2], [false, true])
    func `quick opens a room with stand-ins if client and servers have level 2`(
        level: Int, isMixed: Bool
    ) {
        if isMixed { markOld(third) }
        #expect(enter(.quick(name: "A", isNew: true), level: level) == nil)
        #expect(options?.hasStandIn == (level == 2 && !isMixed))
    }

    @Test func `with an old server in the view, new rooms are plain`() {
        markOld(third)
        #expect(enter(.create(name: "A", house)) == .notSupported)
        #expect(enter(.create(name: "A", hosted)) == nil)
        #expect(options?.isHosted == false)
    }

    @Test func `with an old server in the view, a host cannot add house rules`() {
        #expect(enter(.create(name: "A", hosted)) == nil)
        markOld(third)
        let answers = send(.input(SessionID(1), id: 7, code, index: 1, .table(.options(house))))
        let error = ServerMessage.error(re: 7, .notSupported)
        #expect(answers == [.acknowledged(SessionID(1), index: 1, message: error)])
        #expect(options == hosted)
    }

    @Test(arguments: [false, true])
    func `a room with house rules ends instead of reaching an old server`(ownerDies: Bool) {
        #expect(enter(.create(name: "A", house)) == nil)
        markOld(third)
        #expect(options == house)
        stage.kill(ownerDies ? owner : successor)
        stage.framesOfCopies = []
        stage.agree(on: stage.instances.map { View.Server(id: $0.id, instance: $0.instance) })
        for instance in stage.instances { stage.install(at: instance) }
        send(.detach(SessionID(9), code))
        #expect(stage.framesOfCopies.isEmpty)
        #expect(stage.servers.values.allSatisfy { $0.host.holdsNothing })
    }

    @Test func `a copy with house rules is not offered to an old owner`() {
        #expect(enter(.create(name: "A", house)) == nil)
        markOld(third)
        stage.agree(on: [View.Server(id: third.id, instance: third.instance)])
        #expect(stage.servers[successor]?.host.copyCount == 1)
        stage.install(at: successor)
        #expect(stage.servers[successor]?.host.copyCount == 0)
    }
}
