internal import Game

/// A seat that became free because its person was disconnected before a match. The person's token
/// gets it back while it is free.
struct LapsedSeat {
    let seat: Seat
    let name: String
    let picture: UInt8
    let attendee: Attendee
    let tokens: SeatTokensIssued
}
