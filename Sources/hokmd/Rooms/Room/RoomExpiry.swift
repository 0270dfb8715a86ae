internal import Game

/// Decides when a room ends because it is deserted or its match is over.
struct RoomExpiry {
    /// When the last person left the room; nil while one is connected.
    var desertedSince: Milliseconds?
    /// Whether the last person left before the end of the room's first hand.
    var wasBarelyPlayed = false
    /// When the match ended.
    var overSince: Milliseconds?

    func deadline(hasMatchBegun: Bool) -> Milliseconds? {
        let timeout =
            hasMatchBegun && !wasBarelyPlayed
            ? RoomSettings.endAfterDesertion : RoomSettings.endUnstartedAfterDesertion
        let afterMatch = overSince.map { $0 + RoomSettings.endAfterMatch }
        let afterDesertion = desertedSince.map { $0 + timeout }
        guard let afterMatch, let afterDesertion else { return afterMatch ?? afterDesertion }
        return min(afterMatch, afterDesertion)
    }
}
