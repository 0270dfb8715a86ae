internal import Game
internal import Link

/// A seat's session whose connection was lost and for which the room still waits.
struct AbsentSession: Equatable {
    let session: SessionID
    let seat: Seat
    let until: Milliseconds
}
