internal import PlayerProtocol
internal import RoomMessages

/// The requests for another session's place that wait for a sign of life (docs/decisions/game.md#signs-of-life).
///
/// A sign counts only against the session that had the place when it was asked for. It may be delayed while its client
/// takes the place on a new connection.
struct Contests {
    /// The holder of the place, by the session that asks for it.
    private var holders: [SessionID: SessionID] = [:]
    private let countMax: Int

    /// - Parameter countMax: with more requests, the earlier ones are forgotten. Many never get their sign.
    init(countMax: Int) { self.countMax = countMax }

    /// Whether the server must ask for a sign of life before this session takes the holder's place.
    mutating func needsSign(
        of session: SessionID, with confirmation: Confirmation, against holder: SessionID
    )
        -> Bool
    {
        let former = holders.removeValue(forKey: session) ?? holder
        guard confirmation == .missing || confirmation == .given && former != holder else {
            return false
        }
        if holders.count >= countMax { holders = [:] }
        holders[session] = holder
        return true
    }
}
