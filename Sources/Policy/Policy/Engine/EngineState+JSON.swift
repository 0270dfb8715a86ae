internal import Core
package import JSON

/// The JSON form of the engine's state. Times are in milliseconds since 1970, because programs
/// compare them and people do not read them.
extension EngineState {
    package var json: JSONValue {
        .fields([
            ("target", target.map(JSONValue.whole)),
            (
                "timers",
                .array(
                    timers.map {
                        .fields([
                            ("since", $0.since?.json), ("fired", $0.fired?.json),
                            ("value", $0.value.map(JSONValue.double)),
                        ])
                    })
            ), ("highs", highs.json), ("lows", lows.json), ("players", players.json),
            ("watchedSince", watchedSince?.json), ("lastOut", lastOut?.json),
            ("lastIn", lastIn?.json), ("reversals", .array(reversals.map(\.json))),
            ("frozenUntil", frozenUntil?.json), ("collapses", .array(collapses.map(\.json))),
            ("day", .int(day)),
            ("spent", .double(spent)), ("lastDecision", lastDecision?.json),
        ])
    }

    package init?(json: JSONValue) {
        guard let timers = json["timers"]?.array,
            let highs = StabilizationWindow(json: json["highs"]),
            let lows = StabilizationWindow(json: json["lows"]),
            let players = StabilizationWindow(json: json["players"]),
            let day = json["day"]?.int, let spent = json["spent"]?.double,
            // Limit the values of foreign input, so that later calculations cannot overflow.
            abs(max(day, -.max)) <= Moment.millisecondsMax / 86_400_000,
            spent.isFinite, (0...PolicyLimits.instancesMax).contains(json["target"]?.int ?? 0)
        else { return nil }
        self.init(ruleCount: timers.count)
        self.timers = timers.map {
            RuleTimer(
                since: Moment(json: $0["since"]), fired: Moment(json: $0["fired"]),
                value: $0["value"]?.double)
        }
        target = json["target"]?.int
        self.highs = highs
        self.lows = lows
        self.players = players
        watchedSince = Moment(json: json["watchedSince"])
        lastOut = Moment(json: json["lastOut"])
        lastIn = Moment(json: json["lastIn"])
        reversals = json["reversals"]?.array?.compactMap { Moment(json: $0) } ?? []
        frozenUntil = Moment(json: json["frozenUntil"])
        collapses = json["collapses"]?.array?.compactMap { Moment(json: $0) } ?? []
        self.day = Int64(day)
        self.spent = spent
        lastDecision = Moment(json: json["lastDecision"])
    }
}

extension Moment {
    package var json: JSONValue { .int(milliseconds) }

    /// The end of the year 9999. Later times are refused, so that sums do not overflow.
    fileprivate static let millisecondsMax = 253_402_300_799_000

    package init?(json: JSONValue?) {
        guard let value = json?.int, value > .min, abs(value) <= Self.millisecondsMax else {
            return nil
        }
        self.init(milliseconds: Int64(value))
    }
}

extension StabilizationWindow {
    fileprivate var json: JSONValue {
        .array(entries.map { .array([.int($0.at.milliseconds), .double($0.value)]) })
    }

    fileprivate init?(json: JSONValue?) {
        guard let values = json?.array else { return nil }
        var entries: [Entry] = []
        for value in values {
            guard let at = Moment(json: value[0]), let number = value[1]?.double,
                abs(number) <= 1e15
            else { return nil }
            entries.append(Entry(at: at, value: number))
        }
        self.init(entries: entries)
    }
}
