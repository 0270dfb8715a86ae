internal import Core
internal import Game

/// What a room remembers of having been restored from the store.
struct Restoration {

    /// No token expires before this time. A room that comes from a record has tokens that were
    /// issued by another clock, and its servers may have been down.
    var tokensValidUntil = Instant.longAgo
    var wasRestored = false
    /// False after a takeover.
    var wasRestoredHere = false
    /// Whether the running hand replaces one that was interrupted.
    var isDealtAnew = false
    /// Whether this server has found the record outdated.
    var wasOutdated = false
    /// Until when the room's time stands still, unless a player returns first.
    var heldUntil: Instant?
    /// The version of the exact record, and the seats whose players have not had the state since. If the
    /// table had played on without the store, their later versions belong to another history.
    var fork: (version: UInt64, seats: Set<Seat>)?
    /// The seats that were told of the new deal, as bits.
    var informed: UInt8 = 0

    /// Longer than clients take to reconnect.
    static let holdMax = Duration.seconds(60)
    /// Far more versions than a room has between two records.
    static let versionStep: UInt64 = 1 << 20
    static let notice =
        "the server restarted during the hand, so it is dealt anew; the score stands"

    /// Whether a returning player needs the whole state, because no events lead there from this version.
    func isForked(_ version: UInt64, on seat: Seat?) -> Bool {
        fork.map { version > $0.version && seat.map($0.seats.contains) != false } ?? false
    }

    mutating func rearrange(_ order: SeatOrder) {
        guard let seats = fork?.seats else { return }
        fork?.seats = Set(zip(order.oldSeats, Seat.all).filter { seats.contains($0.0) }.map(\.1))
    }

    /// Far more players than sit down between two records. The count depends on the view, because the
    /// same record may be restored twice.
    static func tokensSkipped(inView view: UInt64) -> UInt32 { 32 * UInt32(1 + view % 64) }
}
