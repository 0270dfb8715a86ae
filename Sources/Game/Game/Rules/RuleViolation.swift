/// The reason why a table refused an action. The table is unchanged.
public enum RuleViolation: Error, Hashable, Sendable {
    case seatTaken
    case roomFull
    /// No player who could act has this seat.
    case seatEmpty
    case notStarted
    /// The action was already done, or came too late.
    case stale
    case notYourTurn
    case notTheHakem
    case cardNotInHand
    case mustFollowSuit
    /// The table's house rules do not allow it.
    case notAllowed
    case matchOver
}
