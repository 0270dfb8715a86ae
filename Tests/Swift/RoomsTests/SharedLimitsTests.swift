import Game
import PlayerProtocol
import Testing

@testable import Link
@testable import RoomMessages
@testable import StoreMessages

/// The links and the store do not import the game, so they repeat some of its limits.
@Suite struct SharedLimitsTests {
    @Test func `the store takes every room that a server can send`() {
        #expect(SavedRoom.recordBytesMax == PeerFrame.recordBytesMax)
    }

    @Test func `an open table has the limits of the game`() {
        #expect(OpenTable.targetMax == TableOptions.targetRange.upperBound)
        #expect(OpenTable.seatsMax == Seat.all.count)
        #expect(OpenTable.nameBytesMax == PlayerText.nameBytesMax)
        #expect(OpenTable.pictureMax == Occupant.pictureRange.upperBound)
    }
}
