public import Game
public import Link

// The connection to another server breaks and comes back. While it is lost, the rooms that both
// servers hold are paused. If the server is dead, the voters agree on a view without it
// (`RoomManager+ViewChange`).
extension RoomManager {
    /// Handles the loss of the connection to another server. Frames on it are lost.
    public mutating func lost(_ peer: ServerInstance, now: Milliseconds) {
        turn.advance(to: now)
        peers.disconnect(peer, now: turn.now)
        for running in rooms.all.values where running.replication.holders.contains(peer) {
            running.replication.setConnected(peer, false)
        }
        // Its completed offers still count: they hold for as long as the view does.
        deferred.removeAll(from: peer)
    }

    /// Handles a new connection to another server. Everything that the server may have missed is
    /// sent again.
    public mutating func reached(_ peer: ServerInstance, now: Milliseconds) {
        turn.advance(to: now)
        if let lost = peers.connect(peer) { dropEndedRooms(since: lost, at: peer) }
        for running in rooms.sorted(where: { $0.replication.holders.contains(peer) }) {
            running.replication.setConnected(peer, true)
            rooms.markChangedSoon(running)
        }
        offerCopies(to: [peer])
        announceReplicatedView(to: peer)
        requestMissingViews(from: peer)
    }

    /// Has a server drop its copies of rooms that ended while it was not connected, or just before.
    private mutating func dropEndedRooms(since lost: Milliseconds, at peer: ServerInstance) {
        for (code, epoch) in rooms.ended.since(lost - Self.deliveryMax) {
            turn.send(.drop(code, epoch: epoch), to: peer)
        }
    }

    /// The longest time that a frame takes to arrive.
    private static let deliveryMax: Milliseconds = 5_000

    /// Updates which servers drain. They need not keep copies that are possibly stale.
    public mutating func update(draining servers: Set<ServerInstance>, now: Milliseconds) {
        guard servers != peers.draining else { return }
        turn.advance(to: now)
        peers.draining = servers
        decideTakeovers()
    }
}
