import Core
import Game
import Gossip
import Link
import StoreMessages
import Testing

@testable import Rooms

/// Tables without a stake play on without the store while the connection is stalled.
@Suite struct PrimaryConnectionTests {
    private let link = LinkID(1)

    /// Its commands 1 and 2 have waited for a second.
    private func stalledConnection() -> PrimaryConnection<Void> {
        var connection = PrimaryConnection<Void>()
        connection.linkUp(link, from: NodeID(rawValue: 1))
        _ = connection.receive(.primary(PrimaryState()), view: 1, on: link, now: 0)
        _ = connection.update(view: 1, now: 0)
        for id in ["m1", "m2"] { connection.send(.lookUp(id), for: (), now: 0) }
        _ = connection.update(view: 1, now: 1_000)
        #expect(connection.isStalled)
        return connection
    }

    @Test func `a command that a late reply causes does not prolong a stall`() {
        var connection = stalledConnection()
        _ = connection.receive(.reply(1, .entry(nil)), view: 1, on: link, now: 1_500)
        connection.send(.lookUp("m3"), for: (), now: 1_500)
        _ = connection.receive(.reply(2, .entry(nil)), view: 1, on: link, now: 1_500)
        #expect(!connection.isStalled)
        #expect(connection.deadline == 2_500)
    }

    @Test func `a late reply does not end a stall while older commands wait`() {
        var connection = stalledConnection()
        _ = connection.receive(.reply(1, .entry(nil)), view: 1, on: link, now: 1_500)
        #expect(connection.isStalled)
    }
}
