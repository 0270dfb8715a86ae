public import Core
public import Game
public import Gossip
public import Link

/// Chooses a server for each new room: the one with the most free capacity in the player's
/// region, and among the canaries for their share of the rooms.
///
/// A room's code determines its owner, so a code is drawn that belongs to this server. The type
/// does no I/O.
public struct RoomPlacement: Sendable {
    public private(set) var view: View?
    private var rendezvous: Rendezvous?
    private var loads: [NodeID: NodeReport.Load] = [:]
    private var serving: [NodeID] = []
    /// The regions of the serving servers that have one.
    private var regions: [NodeID: String] = [:]

    /// Draws that suffice for a server that takes no new rooms beside 500 others of its capacity.
    private static let pinnedTriesMax = 1 << 23
    /// Canaries have small weights, so nearly every first search finds another successor.
    private static let canarySearchesMax = 8

    public init() {}

    public mutating func install(_ view: View) {
        self.view = view
        rendezvous = Rendezvous(view)
        loads = loads.filter { view.server($0.key) != nil }
        serving = []
        regions = [:]
        for server in view.servers where server.state == .serving {
            serving.append(server.id)
            let region = server.location.region
            if !region.isEmpty { regions[server.id] = region }
        }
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

    public func isOverloaded(_ node: NodeID) -> Bool { loads[node]?.isOverloaded ?? false }

    /// Whether any server has a free seat.
    public var hasSeats: Bool { serving.contains { !isFull($0) } }

    /// Whether a server of this region takes new players.
    public func hasSeats(in region: String) -> Bool {
        serving.contains { regions[$0] == region && isOpen($0) }
    }

    /// The region of a serving server; nil if it has none.
    public func region(of node: NodeID) -> String? { regions[node] }

    /// Returns a code for a new room on the least loaded server.
    ///
    /// The new player is counted at once. Otherwise all players who arrive before the next load
    /// reports would be sent to the same server.
    ///
    /// - Parameter region: the region of the player's gateway; empty if it has none.
    /// - Returns: `nil` if no server is eligible.
    public mutating func newRoom(
        in region: String = "", using generator: inout some RandomNumberGenerator,
        where isEligible: (NodeID, _ isFull: Bool) -> Bool
    ) -> RoomCode? {
        var servers = serving.filter { isEligible($0, isFull($0)) }
        if !region.isEmpty { narrow(&servers) { regions[$0] == region } }
        if let percent = servers.compactMap({ loads[$0]?.role?.canaryPercent }).max() {
            let goesToCanary = Int.random(in: 0..<100, using: &generator) < percent
            narrow(&servers) { isCanary($0) == goesToCanary }
        }
        guard let node = emptiest(of: servers, using: &generator) else { return nil }
        takeSeat(at: node)
        let home = regions[node] ?? ""
        // A room of a region without servers gets that region's prefix, and so moves there later.
        let isDisplaced = !region.isEmpty && !regions.isEmpty && !regions.values.contains(region)
        return (isDisplaced ? code(on: node, in: region, using: &generator) : nil)
            ?? code(on: node, in: home, using: &generator)
            ?? RoomCode(number: .random(in: Rendezvous.codes(of: home), using: &generator))
    }

    /// Returns a code that this server owns, whatever its load and weight; nil if it owns none.
    public func newRoom(
        on node: NodeID, using generator: inout some RandomNumberGenerator
    ) -> RoomCode? {
        var fast = SplitMix64(seed: generator.next())
        return rendezvous?.code(
            ownedBy: node, region: regions[node] ?? "", triesMax: Self.pinnedTriesMax, using: &fast
        ).flatMap { RoomCode(number: $0) }
    }

    private func isCanary(_ node: NodeID) -> Bool { loads[node]?.role?.canaryPercent != nil }

    private func isOpen(_ node: NodeID) -> Bool { !isFull(node) && loads[node]?.weight != 0 }

    /// Keeps only the preferred servers, if one of them takes new players.
    private func narrow(_ servers: inout [NodeID], to isPreferred: (NodeID) -> Bool) {
        let preferred = servers.filter(isPreferred)
        if preferred.contains(where: isOpen) { servers = preferred }
    }

    /// Draws a code that the server owns. A canary's room gets a successor that is no canary, if
    /// zones and regions allow it.
    private func code(
        on node: NodeID, in region: String, using generator: inout some RandomNumberGenerator
    ) -> RoomCode? {
        guard let rendezvous else { return nil }
        // A small weight takes hundreds of draws, and the caller's generator may make a system call
        // for each.
        var fast = SplitMix64(seed: generator.next())
        var found: RoomCode?
        for _ in 0..<Self.canarySearchesMax {
            guard let number = rendezvous.code(ownedBy: node, region: region, using: &fast) else {
                break
            }
            found = RoomCode(number: number)
            guard isCanary(node) else { break }
            let successor = rendezvous.place(PlacementKey(code: number))?.successor
            guard let successor, isCanary(successor) else { break }
        }
        return found
    }

    /// Returns the server that uses the smallest part of its share. Full servers come last but are
    /// not excluded, because a seat may have become free since their last report.
    private func emptiest(
        of servers: [NodeID], using generator: inout some RandomNumberGenerator
    ) -> NodeID? {
        var candidates: [NodeID] = []
        var least = (1, Double.infinity)
        for server in servers {
            let fill = (isFull(server) ? 1 : 0, loads[server]?.fill ?? 0)
            if fill < least {
                least = fill
                candidates.removeAll(keepingCapacity: true)
            }
            if fill == least { candidates.append(server) }
        }
        return candidates.randomElement(using: &generator)
    }
}
