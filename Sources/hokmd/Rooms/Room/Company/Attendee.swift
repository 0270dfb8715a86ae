internal import Game

/// What a room of level 2 stores about a seated person and does not show to the players.
struct Attendee {
    let number: Guest.Number
    /// The client's key, or else the ID of its first session.
    let key: UInt64
    /// Whether the person's latest connection has level 1.
    var hasOldClient: Bool
    /// A resume from this version or an earlier one gets the state, because the events would not
    /// be enough. `.max` stands for the version of the next resume.
    var needsStateThrough: UInt64 = 0
    var isReported = false
    /// When the connection was lost; nil while the person is connected.
    var offlineSince: Milliseconds?
    /// When the absence began, while a bot stands in and the seat is not open yet.
    var absentSince: Milliseconds?
}
