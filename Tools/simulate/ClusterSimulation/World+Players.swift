internal import Core
internal import Gossip
internal import Link
internal import Simulation

extension World {
    /// Adds the players, and gives links the product's timeout. Call it before any node starts.
    mutating func attach(
        _ clients: SimulatedPlayers, site: SimulatedSite? = nil, hasCipher: Bool = false
    ) {
        actorsReportReady = true
        linkTimeout = LinkTiming(region: network.regions == nil ? "" : "any").silenceMax
        linksArePinged = true
        actorsRequestProbes = true
        let outside: any ExternalClients = site ?? clients
        externalClients = outside
        deliversResults = site != nil
        sum = hasCipher ? nil : Checksum.sum
        act(outside.wake(now: now))
    }
}
