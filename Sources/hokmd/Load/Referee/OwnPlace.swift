internal import JSON

/// One viewer's seat among the others. It checks that the seat follows its player, and that the
/// player gets the cards of only one seat in a match.
struct OwnPlace {
    /// nil for a spectator.
    private(set) var seat: Int?
    /// The name that the table shows for this viewer.
    private(set) var name: String?
    private(set) var chart = SeatingChart()
    /// The last seat whose cards the viewer got.
    private var shown: (match: Int, seat: Int)?

    var isHost: Bool { seat != nil && chart.host == seat }

    mutating func take(_ seat: Int?) {
        self.seat = seat
        if seat == nil { name = nil }
    }

    mutating func forgetCards() { shown = nil }

    mutating func adopt(state: JSONValue) { chart = SeatingChart(state: state) }

    /// Applies a public event. `MatchState` reports its mistakes, once for all viewers.
    mutating func apply(_ event: JSONValue) { _ = chart.apply(event) }

    /// Checks the seat after a frame or a state.
    mutating func check(holdsCards: Bool, _ findings: inout [Finding]) {
        _ = chart.endFrame()
        guard let seat else { return }
        if holdsCards, chart.phase == .running {
            if let shown, shown.match == chart.match, shown.seat != seat {
                findings.add(.twoHands, "seats \(shown.seat) and \(seat)")
            }
            shown = (chart.match, seat)
        }
        name = name ?? chart[seat]?.name
        if chart[seat]?.isBot != false || chart[seat]?.name != name {
            let holder = chart[seat]?.name ?? "no player"
            findings.add(.ownSeat, "\(name ?? "a spectator") got seat \(seat) of \(holder)")
        }
    }
}
