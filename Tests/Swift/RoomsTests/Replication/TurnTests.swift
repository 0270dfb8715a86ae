import Game
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite struct TurnTests {
    @Test func `answers are released when the turn ends, not when its effects are read`() {
        var manager = Stage().manager
        let create = Attach.create(name: "Ana", TableOptions())
        manager.receive(
            .attach(SessionID(1), id: 1, RoomCode("ABC234")!, create), from: GatewayID(1), now: 0)
        let early = manager.takeEffects()
        #expect(!early.contains(where: isAnswer))
        manager.endTurn()
        let released = manager.takeEffects()
        #expect(released.contains(where: isAnswer))
    }

    private func isAnswer(_ effect: RoomEffect) -> Bool {
        if case .send(_, .attached) = effect { true } else { false }
    }
}
