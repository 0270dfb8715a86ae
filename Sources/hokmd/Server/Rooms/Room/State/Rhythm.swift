internal import Core
internal import Game

/// When the players' pages have shown all that the room has sent.
///
/// A page shows one step after another, and pauses after each. The room adds up the same pauses, so that no
/// bot moves and no turn's time runs before `shownAt`. `WebClient/js/pacer.js` must have the same times.
struct Rhythm {
    /// The pause after a card. All pauses are in milliseconds.
    static let card = 220
    private static let backlogMax = Duration.milliseconds(Table.turnDelayMax)

    /// Whether the room waits for pages at all.
    var isKept = false
    private(set) var shownAt: Instant

    /// No record has `shownAt`. A turn with more than its full time left has not been shown yet.
    init(_ table: Table, now: Instant) {
        shownAt =
            table.turnEnd.map { $0 - .milliseconds(table.identity.turnMilliseconds ?? 0) } ?? now
    }

    func backlog(at now: Instant) -> Duration { max(.zero, shownAt - now) }

    mutating func show(_ events: [Event], at now: Instant) {
        add(events.reduce(0) { $0 + Self.pause(after: $1) }, at: now)
    }

    mutating func showClaim(at now: Instant) { add(2_200, at: now) }

    mutating func showPartners(_ draw: [PlayedCard], at now: Instant) {
        add(2_200 + Self.time(of: draw), at: now)
    }

    /// Takes out a pause that ends now. It has held back the events of the latest change at most.
    mutating func postpone(by pause: Duration, at now: Instant, changedAt: Instant) {
        shownAt = min(shownAt + pause, now + backlog(at: changedAt))
    }

    private mutating func add(_ pause: Int, at now: Instant) {
        if isKept { shownAt = now + min(backlog(at: now) + .milliseconds(pause), Self.backlogMax) }
    }

    private static func pause(after event: Event) -> Int {
        switch event {
        case .played, .house(_, .drew): card
        case .trick: 1_340
        case .hand(let result): result.kot == .none ? 1_800 : 2_600
        case .hakem(_, let draw): 700 + time(of: draw)
        case .deal: 350
        case .trump, .house(_, .noTrump): 1_650
        case .house(_, .redeal): 1_800
        case .house(_, .discarded): 150
        case .house(_, .burned), .house(_, .offer), .cards, .turn, .match: 0
        case .seated, .presence, .left, .said, .emoted, .company: 0
        }
    }

    private static func time(of draw: [PlayedCard]) -> Int { min(120 * draw.count, 4_200) }
}
