import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// Which rooms the clients of each level can open and enter.
@Suite final class LevelTests {
    private let stage = ClusterStage(servers: 3)
    private let code = RoomCode("ABC234")!
    private var house = TableOptions()
    private let owner: ServerInstance

    init() {
        (house.isHosted, house.isPublic, house.houseRules.players) = (true, true, 3)
        owner = stage.gatewayMap.holders(of: code)[0]
        stage.runUntilIdle(100)
    }

    private var options: TableOptions? {
        stage.servers[owner]?.manager.rooms[code]?.room.state.options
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

    @Test(arguments: [1, 2])
    func `quick opens a room with stand-ins if the client has level 2`(level: Int) {
        #expect(enter(.quick(name: "A", isNew: true), level: level) == nil)
        #expect(options?.hasStandIn == (level == 2))
    }
}
