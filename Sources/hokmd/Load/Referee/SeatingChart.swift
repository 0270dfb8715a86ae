internal import JSON

/// The people at a table and its options, derived from public events. `apply` reports the events
/// that break the rules of docs/protocol.md.
public struct SeatingChart: Sendable {
    public enum Phase: Sendable { case waiting, running, over }

    public private(set) var seats: [SeatHolder?] = [nil, nil, nil, nil]
    public private(set) var phase = Phase.waiting
    public private(set) var host: Int?
    /// The number of the match, from 1.
    public private(set) var match = 1
    /// The seats that have asked for a rematch.
    public private(set) var ready: Set<Int> = []
    public private(set) var isPaused = false
    private var options: JSONValue?

    private static let fixedOptions = ["hosted", "stand_in", "public", "bots_after"]

    public var isHosted: Bool { options?["hosted"] == true }
    public var hasStandIns: Bool { options?["stand_in"] == true }

    init() {}

    /// Reads the `state` of a `joined`.
    init(state: JSONValue) {
        seats = (state["seats"]?.array ?? []).map(SeatHolder.init)
        phase =
            state["phase"] == "over" ? .over : TurnAction(in: state) == nil ? .waiting : .running
        host = state.seat("host")
        match = state.number("match") ?? 1
        ready = Set(state.numbers("ready"))
        isPaused = state["paused"] == true
        options = state["options"]
    }

    /// The holder of a seat; nil if the seat is free or does not exist.
    public subscript(seat: Int?) -> SeatHolder? {
        seat.flatMap { seats.indices.contains($0) ? seats[$0] : nil }
    }

    /// Applies any public event.
    ///
    /// - Returns: the rule that it breaks.
    mutating func apply(_ event: JSONValue) -> Finding? {
        switch event["type"]?.string {
        case "hakem": phase = .running
        case "match": phase = .over
        case "seated", "presence", "left": return applyToSeat(event)
        case "moved": return applyMoved(event)
        case "options": return applyOptions(event)
        case "rematch": return applyRematch(event)
        case "paused": isPaused = event["paused"] == true
        case "host":
            host = event.seat("seat")
            if host != nil, self[host]?.isBot != false {
                return Finding(.host, "no player sits there: \(event)")
            }
        case "ready":
            ready = Set(event.numbers("seats"))
            if ready.contains(where: { phase != .over || self[$0]?.isBot != false }) {
                return Finding(.rematch, "only players can be ready, after a match: \(event)")
            }
        default: break
        }
        return nil
    }

    /// Frees the seats that were left in this frame.
    mutating func endFrame() -> Finding? {
        guard seats.contains(where: { $0?.hasLeft == true }) else { return nil }
        seats = seats.map { $0?.hasLeft == true ? nil : $0 }
        return phase == .running ? Finding(.seating, "a seat stays empty during the match") : nil
    }

    private mutating func applyToSeat(_ event: JSONValue) -> Finding? {
        guard let seat = event.seat("seat"), seat < seats.count else {
            return Finding(.malformed, "no seat in \(event)")
        }
        switch event["type"]?.string {
        case "seated": return applySeated(event, at: seat)
        case "left": seats[seat]?.hasLeft = true
        default:
            if event["online"]?.bool == nil { return Finding(.malformed, "no online in \(event)") }
            seats[seat]?.applyPresence(event)
        }
        return seats[seat] == nil ? Finding(.seating, "the seat is empty: \(event)") : nil
    }

    private mutating func applySeated(_ event: JSONValue, at seat: Int) -> Finding? {
        guard let new = SeatHolder(event) else {
            return Finding(.malformed, "no name or bot in \(event)")
        }
        defer { seats[seat] = new }
        guard let old = seats[seat] else { return nil }
        if !old.isBot, !old.hasLeft {
            return Finding(.seating, "\(old.name) sits there already: \(event)")
        }
        if phase == .running, !new.isBot, !(old.isOpen && hasStandIns) {
            return Finding(.seatsLocked, "the seat was not open: \(event)")
        }
        return nil
    }

    private mutating func applyMoved(_ event: JSONValue) -> Finding? {
        let order = event.numbers("seats")
        guard order.sorted() == Array(seats.indices) else {
            return Finding(.seating, "each seat must appear once: \(event)")
        }
        seats = order.map { seats[$0] }
        return phase == .running ? Finding(.seatsLocked, "during a match: \(event)") : nil
    }

    private mutating func applyOptions(_ event: JSONValue) -> Finding? {
        let old = options
        let new = event["options"]
        let count = RefereeRules(options: new).players
        let dropped = seats.dropFirst(count)
        seats = (0..<count).map { self[$0] }
        options = new
        if phase == .running || Self.fixedOptions.contains(where: { old?[$0] != new?[$0] }) {
            return Finding(.seatsLocked, "these options may not change now: \(event)")
        }
        guard dropped.contains(where: { $0?.hasLeft == false }) else { return nil }
        return Finding(.seating, "a seat was not emptied before \(event)")
    }

    private mutating func applyRematch(_ event: JSONValue) -> Finding? {
        defer {
            phase = .waiting
            match = event.number("match") ?? match + 1
            ready = []
        }
        guard phase != .over || event.number("match") != match + 1 else { return nil }
        return Finding(.rematch, "\(event) while match \(match) is \(phase)")
    }

    /// Describes each field of `sent` that differs from this one.
    func differences(from sent: SeatingChart) -> [String] {
        var found: [String] = []
        for seat in seats.indices {
            found.compare("seat \(seat)", sent[seat], seats[seat])
        }
        found.compare("host", sent.host, host)
        found.compare("match", sent.match, match)
        found.compare("ready", sent.ready, ready)
        found.compare("paused", sent.isPaused, isPaused)
        found.compare("options", sent.options, options)
        return found
    }
}

/// The player or bot that has a seat.
public struct SeatHolder: Equatable, Sendable {
    public let name: String
    public let isBot: Bool
    let picture: Int?
    public private(set) var isOnline = true
    /// Whether a bot plays for this player.
    public private(set) var hasStandIn = false
    /// Whether a spectator may take the seat.
    public private(set) var isOpen = true
    /// The player left, and no event has named a successor yet.
    var hasLeft = false

    /// Reads a `seated` event, or a seat of a `state`.
    init?(_ value: JSONValue) {
        guard let name = value["name"]?.string, let isBot = value["bot"]?.bool else { return nil }
        self.name = name
        self.isBot = isBot
        picture = value["picture"]?.int
        applyPresence(value)
    }

    mutating func applyPresence(_ value: JSONValue) {
        guard !isBot else { return }
        isOnline = value["online"] != false
        hasStandIn = value["stand_in"] == true
        isOpen = value["open"] == true
    }
}
