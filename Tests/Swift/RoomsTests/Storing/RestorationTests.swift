import Game
import Testing

@testable import Rooms

@Suite struct RestorationTests {
    /// Found by cluster seed 839935121357.
    @Test func `a player who has not returned needs the whole state on any seat`() {
        let (absent, present) = (Seat.all[0], Seat.all[1])
        var restoration = Restoration()
        restoration.fork = (version: 5, seats: [absent])
        restoration.rearrange(SeatOrder(swapping: absent, present, among: Seat.all))
        #expect(restoration.isForked(6, on: present) && !restoration.isForked(6, on: absent))
    }
}
