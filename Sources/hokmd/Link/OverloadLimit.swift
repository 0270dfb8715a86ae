/// When an event loop of a server or a gateway takes no new tables (docs/decisions/overload.md).
public struct OverloadLimit: Sendable {
    /// The longest lasting delay of the loop; zero for no limit.
    public var delayMax = Duration.milliseconds(8)
    /// Fewer players are not the cause of a delay, so refusing others would not help.
    public static let playersMin = 500

    public init() {}

    public func isExceeded(by delay: Duration, players: Int) -> Bool {
        players >= Self.playersMin && delayMax > .zero && delay > delayMax
    }
}
