internal import Game
internal import Link

/// The takeover of one room: this server should run it by the current view, and collects the copies
/// that other servers offer.
struct Takeover {
    struct WaitingFrame {
        let frame: GatewayFrame
        let gateway: GatewayID
    }

    var offers: [ServerInstance: RoomOffer] = [:]
    /// The frames of players who attach meanwhile, for each session from its attach on.
    var waiting: [WaitingFrame] = []
    /// Since when the best copy has possibly been stale; nil if it is the newest, or none is known.
    var possiblyStaleSince: Milliseconds?
}
