/// Converts between a number of servers and the players that a policy plans for them.
package struct ServerSize: Equatable, Sendable {
    /// The most players that one server should carry.
    package let players: Double
    /// Whether the servers must also carry the players after one of them has failed.
    package let survivesFailure: Bool

    /// The planned players of each of so many servers. A single server is planned like one of two,
    /// so that `min: 1` remains possible at low load.
    package func seats(among servers: Double) -> Double {
        survivesFailure ? players - players / max(servers, 2) : players
    }

    /// The number of servers whose seats add up to this demand; not rounded.
    package func servers(for demand: Double) -> Double {
        let full = demand / players
        return survivesFailure ? full + min(full, 1) : full
    }
}
