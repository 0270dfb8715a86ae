internal import JSON

/// A rule of docs/house-rules.md that simulated players can choose for their tables.
package enum HouseRule: String, CaseIterable, Sendable {
    case twoPlayers = "two-players"
    case threePlayers = "three-players"
    case noTrump = "no-trump"
    case redeal
}

extension [HouseRule] {
    /// The number of seats at a table with these rules.
    package var seats: Int { contains(.twoPlayers) ? 2 : contains(.threePlayers) ? 3 : 4 }

    /// Adds the rules to a `create`, `join` or `resume`. They need a room of level 2.
    func adding(to request: JSONValue) -> JSONValue {
        guard !isEmpty else { return request }
        var request = request
        request["level"] = 2
        request["options"]?["hosted"] = true
        request["options"]?["players"] = .int(Int64(seats))
        request["options"]?["no_trump"] = .bool(contains(.noTrump))
        request["options"]?["redeal"] = .bool(contains(.redeal))
        return request
    }
}
