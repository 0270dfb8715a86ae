/// The options that a player chooses when creating a room.
public struct TableOptions: Hashable, Sendable {
    /// The score that wins the match, 1–25.
    public var target = 7
    public var houseRules = HouseRules()
    /// The time limit of a turn in seconds, 0–300; 0 is no limit.
    public var turnSeconds = 30
    /// After how many seconds bots take the free seats, 0–3,600; `nil` is never.
    public var botsAfterSeconds: Int?
    /// Whether a host arranges the seats and starts the match.
    public var isHosted = false
    /// Whether bots stand in for absent players, and spectators may take seats during a match.
    public var hasStandIn = false
    /// Whether players who ask for any free seat (`quick`) may get one here.
    public var isPublic = false

    /// Whether an option is set that works only at a table with a `Company`.
    var needsCompany: Bool { isHosted || hasStandIn }

    public static let targetRange = 1...25
    public static let turnSecondsRange = 0...300
    public static let botsAfterSecondsRange = 0...3_600

    public init() {}

    /// The seats of the table.
    public var seats: [Seat] { Variant(houseRules).seats }
}
