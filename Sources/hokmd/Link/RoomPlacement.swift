public import Core
public import Game
public import Gossip

/// Chooses a server for each new room: the one with the most free capacity. A room's code
/// determines its owner, so a code is drawn that belongs to this server. The type does no I/O.
public struct RoomPlacement: Sendable {
    public private(set) var view: View?
    private var rendezvous: Rendezvous?
    private var loads: [NodeID: NodeReport.Load] = [:]

    public init() {}

    public mutating func install(_ view: View) {
        self.view = view
        rendezvous = Rendezvous(view)
        loads = loads.filter { view.server($0.key) != nil }
    }

    public func owner(of key: PlacementKey) -> NodeID? { rendezvous?.owner(of: key) }

    /// Stores the latest load report of a server.
    public mutating func update(_ load: NodeReport.Load, of node: NodeID) {
        loads[node] = load
    }

    /// Treats the server as full until its next load report, because it had no free seat.
    public mutating func markFull(_ node: NodeID) {
        let load = loads[node] ?? NodeReport.Load(players: 0, capacity: 0)
        loads[node] = load
        loads[node]?.players = max(load.players, load.capacity)
    }

    /// Counts a player who is being sent to this server.
    public mutating func takeSeat(at node: NodeID) { loads[node]?.players += 1 }

    /// Whether the server is full. Without a load report it counts as empty.
    public func isFull(_ node: NodeID) -> Bool { loads[node]?.isFull ?? false }

    /// Whether any server has a free seat.
    public var hasSeats: Bool {
        view?.servers.contains { $0.state == .serving && !isFull($0.id) } ?? false
    }

    /// Returns a code for a new room on the least loaded server.
    ///
    /// The new player is counted at once. Otherwise all players who arrive before the next load
    /// reports would be sent to the same server.
    ///
    /// - Returns: `nil` if no server is eligible.
    public mutating func newRoom(
        using generator: inout some RandomNumberGenerator,
        where isEligible: (NodeID, _ isFull: Bool) -> Bool
    ) -> RoomCode? {
        guard let rendezvous, let node = emptiest(where: isEligible, using: &generator) else {
            return nil
        }
        takeSeat(at: node)
        let number = rendezvous.code(ownedBy: node, using: &generator)
        return number.flatMap { RoomCode(number: $0) } ?? .random(using: &generator)
    }

    /// Returns the eligible server that uses the smallest part of its share. Full servers come last
    /// but are not excluded, because a seat may have become free since their last report.
    private func emptiest(
        where isEligible: (NodeID, _ isFull: Bool) -> Bool,
        using generator: inout some RandomNumberGenerator
    ) -> NodeID? {
        var candidates: [NodeID] = []
        var least = (1, Double.infinity)
        for server in view?.servers ?? [] where server.state == .serving {
            let isFull = isFull(server.id)
            guard isEligible(server.id, isFull) else { continue }
            let fill = (isFull ? 1 : 0, loads[server.id]?.fill ?? 0)
            if fill < least {
                least = fill
                candidates.removeAll(keepingCapacity: true)
            }
            if fill == least { candidates.append(server.id) }
        }
        return candidates.randomElement(using: &generator)
    }
}
