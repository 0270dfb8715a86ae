public import Game

/// The current turn with the time that is left for it.
public struct RunningTurn: Sendable {
    public var mark: TurnMark
    public var kind: Turn.Kind
    public var milliseconds: Milliseconds?

    /// - Returns: `nil` if no player has to act.
    public init?(_ table: Table, at now: Milliseconds) {
        guard let turn = table.turn else { return nil }
        mark = turn.mark
        kind = turn.kind
        milliseconds = table.remaining(at: now)
    }
}
