import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// Which rooms `quick` opens and enters.
@Suite final class QuickRoomTests {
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
    private func enter(_ attach: Attach, session: UInt64 = 1) -> ErrorCode? {
        let answers = send(
            .attach(SessionID(session), id: nil, code, attach))
        for case .refused(_, let error) in answers { return error }
        return nil
    }

    @Test func `quick enters no table with house rules`() {
        #expect(enter(.create(name: "A", house)) == nil)
        #expect(enter(.quick(name: "B", isNew: false), session: 2) == .roomFull)
        #expect(enter(.join(name: "B", nil), session: 2) == nil)
        #expect(stage.vacancies.allSatisfy { $0.freeSeats == 0 })
    }

    @Test func `quick opens a room with stand-ins`() {
        #expect(enter(.quick(name: "A", isNew: true)) == nil)
        #expect(options?.hasStandIn == true)
    }
}
