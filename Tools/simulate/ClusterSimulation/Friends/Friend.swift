internal import Core
internal import JSON
internal import Referee
internal import Simulation

/// Decides what one player at a table of friends does besides playing cards. Some of its requests
/// are forbidden on purpose.
///
/// The creator never leaves for long, and only the creator removes others. So the room must go on
/// while the creator can reach it.
struct Friend {
    enum Step {
        case send(JSONValue)
        /// Drops the connection, and returns after so many milliseconds.
        case goAway(ClosedRange<Int>)
        /// Does nothing for this long.
        case doze(Duration)
    }

    /// The time between two steps, in milliseconds.
    static let pause = 200...2_000

    /// Whether this player comes to watch, asks for a seat, and soon leaves to come again.
    let isVisitor: Bool
    /// Without a key, the room takes each visit for that of another player.
    let hasKey: Bool
    /// The tickets of the spectators in line, by the latest `latecomers`.
    var tickets: [JSONValue] = []
    /// Whether the next connection without a token asks to watch.
    var watchesFirst: Bool
    /// Whether the server has a reason to close this connection with 1000.
    var expectsClose = false
    private let plan: TablePlan
    private let table: Int
    private let viewer: Int
    private var names = 0
    private var lastSeat: Int?

    private var isCreator: Bool { viewer == 0 }

    init(_ viewer: Int, at table: Int, plan: TablePlan, using generator: inout Randomness) {
        self.plan = plan
        self.table = table
        self.viewer = viewer
        isVisitor = viewer > 0 && generator.chance(0.4)
        hasKey = !isVisitor || generator.chance(0.5)
        watchesFirst = isVisitor || viewer > 0 && generator.chance(0.3)
    }

    /// Whether this player has used the name.
    func isCalled(_ name: String?) -> Bool { name?.hasPrefix("t\(table)p\(viewer)n") == true }

    /// Adds the profile to a request for a seat. Each request has a new name, since an
    /// earlier one may have got a seat whose answer was lost.
    mutating func introduce(_ request: JSONValue) -> JSONValue {
        var request = request
        if request["type"] != "resume", request["type"] != "watch" {
            names += 1
            request["name"] = .string("t\(table)p\(viewer)n\(names)")
        }
        if request["type"] == "watch" { request["name"] = .string("t\(table)w\(viewer)") }
        if hasKey { request["key"] = .int(Int64(table * 100 + viewer)) }
        request["picture"] = .int(Int64(viewer % 7))
        return request
    }

    mutating func nextStep(
        on seat: Int?, at chart: SeatingChart, using generator: inout Randomness
    ) -> Step? {
        lastSeat = seat ?? lastSeat
        if plan.isLong, !isCreator, seat != nil, generator.chance(0.1) {
            return generator.chance(0.5) ? .doze(.seconds(200)) : .goAway(180_000...220_000)
        }
        if generator.chance(0.02) {
            return .goAway(isCreator || generator.chance(0.7) ? 0...20_000 : 60_000...220_000)
        }
        if !isCreator, generator.chance(isVisitor && seat != nil ? 0.5 : 0.03) {
            return .send(["type": "leave"])
        }
        if generator.chance(0.02) { return .doze(.seconds(generator.pick(2...8))) }
        let types = generator.chance(0.1) ? Self.errors.keys.sorted() : usualRequests(seat, chart)
        guard let type = types.randomElement(using: &generator), type != "remove" || isCreator
        else { return nil }
        return .send(request(type, on: seat, at: chart, using: &generator))
    }

    private func usualRequests(_ seat: Int?, _ chart: SeatingChart) -> [String] {
        guard let seat else { return ["sit"] }
        if chart[seat]?.hasStandIn == true { return ["back"] }
        switch chart.phase {
        case .waiting where chart.host == seat:
            return ["start", "start", "arrange", "options", "remove", "sit"]
        case .waiting: return chart.isHosted ? ["sit"] : ["sit", "bots"]
        case .running: return chart.host == seat && !tickets.isEmpty ? ["admit"] : []
        case .over:
            return ["again", "again", "again", "replay", chart.host == seat ? "arrange" : "sit"]
        }
    }

    private mutating func request(
        _ type: String, on seat: Int?, at chart: SeatingChart, using generator: inout Randomness
    ) -> JSONValue {
        var request: JSONValue = ["type": .string(type)]
        let seats = chart.seats.indices.shuffled(using: &generator).map { JSONValue.int(Int64($0)) }
        switch type {
        case "sit":
            if seat != nil || generator.chance(0.5) { request["seat"] = seats[0] }
            guard seat == nil else { break }
            // A visitor wants to see the cards of another bot each time.
            let bots = chart.seats.indices.filter { chart[$0]?.isBot == true && $0 != lastSeat }
            if isVisitor, let other = bots.randomElement(using: &generator) {
                request["seat"] = .int(Int64(other))
            }
            return introduce(request)
        case "remove", "report": request["seat"] = seats[0]
        case "arrange": request["seats"] = .array(seats)
        case "options": request["options"] = plan.options(using: &generator)
        case "again": request["ready"] = .bool(generator.chance(0.9))
        case "admit": request["ticket"] = tickets.randomElement(using: &generator) ?? 0
        case "replay": request["hand"] = .int(Int64(generator.pick(1...2)))
        default: break
        }
        return request
    }

    /// The errors that docs/protocol.md allows for each request.
    private static let errors: [String: Set<String>] = [
        "sit": ["seat_taken", "seats_locked", "room_full", "removed", "bad_message"],
        "arrange": ["not_the_host", "seats_locked", "bad_message"],
        "options": ["not_the_host", "seats_locked", "room_full"],
        "remove": ["not_the_host", "seats_locked", "bad_message"],
        "start": ["not_the_host", "seats_locked"],
        "bots": ["not_the_host"],
        "again": ["not_started"],
        "admit": ["not_the_host", "stale", "seat_taken"],
        "back": [],
        "replay": ["no_replay"],
        "report": ["bad_message"],
    ]

    /// Whether a request may get this error. A move may arrive after a rematch or with new options.
    static func mayBeRefused(_ type: String, with code: String, hasSeat: Bool) -> Bool {
        if code == "not_joined" { return !hasSeat }
        return (errors[type] ?? ["not_started", "not_allowed", "must_follow_suit"]).contains(code)
    }
}
