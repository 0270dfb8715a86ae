package import Game
internal import JSON

/// A member of `options` in JSON. A player's message, a site's order and a user's token are read by this list.
package struct TableOption: Sendable {
    private enum Value: Sendable {
        case number(ClosedRange<Int>, @Sendable (inout TableOptions, Int) -> Void)
        case flag(@Sendable (inout TableOptions, Bool) -> Void)
    }

    /// Who may set an option.
    private enum Setters: Sendable {
        case playersAndSites, players
    }

    private let name: StaticString
    private let setters: Setters
    private let value: Value

    private init(_ name: StaticString, by setters: Setters, _ value: Value) {
        self.name = name
        self.setters = setters
        self.value = value
    }

    private static let all = [
        Self("target", by: .playersAndSites, .number(TableOptions.targetRange) { $0.target = $1 }),
        Self(
            "turn_seconds", by: .playersAndSites,
            .number(TableOptions.turnSecondsRange) { $0.turnSeconds = $1 }),
        Self(
            "bots_after", by: .players,
            .number(TableOptions.botsAfterSecondsRange) { $0.botsAfterSeconds = $1 }),
        Self("public", by: .players, .flag { $0.isPublic = $1 }),
        Self("hosted", by: .players, .flag { $0.isHosted = $1 }),
        Self("stand_in", by: .players, .flag { $0.hasStandIn = $1 }),
        Self(
            "players", by: .playersAndSites,
            .number(HouseRules.playersRange) { $0.houseRules.players = $1 }),
        Self("no_trump", by: .playersAndSites, .flag { $0.houseRules.allowsNoTrump = $1 }),
        Self("redeal", by: .playersAndSites, .flag { $0.houseRules.allowsRedeal = $1 }),
    ]

    private static let ofSites = all.filter { $0.setters == .playersAndSites }

    package static let namesOfSites = ofSites.map(\.name.description)

    /// Reads the member of a player's options at which the scanner stands. It skips an unknown one.
    static func read(from scanner: inout JSONScanner, into options: inout TableOptions)
        throws(JSONError)
    {
        for option in all where scanner.key(is: option.name) {
            switch option.value {
            case .number(let range, let set): set(&options, try scanner.int(in: range))
            case .flag(let set): set(&options, try scanner.bool())
            }
            return
        }
    }

    /// Reads the options that a site may set. The caller converts each member, since orders and tokens accept
    /// different forms and report errors differently. It returns nil for a member that is absent.
    package static func readFromSite<Refusal>(
        into options: inout TableOptions,
        number: (String, ClosedRange<Int>) throws(Refusal) -> Int?,
        flag: (String) throws(Refusal) -> Bool?
    ) throws(Refusal) {
        for option in ofSites {
            switch option.value {
            case .number(let range, let set):
                if let value = try number(option.name.description, range) { set(&options, value) }
            case .flag(let set):
                if let value = try flag(option.name.description) { set(&options, value) }
            }
        }
    }
}
