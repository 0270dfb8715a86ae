public import Core
public import Game
public import Gossip
public import Link
internal import PlayerProtocol
internal import RoomMessages

/// Decides which server a frame goes to. It uses the current view, the links of this event loop and
/// the servers' load reports, and does no I/O.
public struct Router {
    /// The route to the server that owns a room or the lobby.
    public enum Route: Equatable, Sendable {
        /// No view is installed yet, or the view has no server.
        case unknown
        /// This server is the owner, but this event loop has no link to it now.
        case broken(NodeID)
        case open(NodeID)
    }

    /// The region of this gateway, where new rooms are placed; empty if it has none.
    public var region = ""
    /// If not empty, new rooms go to these servers in turn, whatever their load and role. Synthetic
    /// matches use this to check servers that get no players yet.
    public var pinnedServers: [NodeID] = []
    var gate = NewcomerGate()
    /// Whether another balancer is more likely to reach the rooms than this one.
    var isCutOff = false
    /// Whether the event loop has just stood still, so that the present message may be old.
    var hasStoodStill = false
    private var pinnedRoomCount = 0
    private var placement = RoomPlacement()
    private(set) var reachable: Set<NodeID> = []
    /// The reachable servers that have `Capabilities.siteExtensions`.
    private var askingForSigns: Set<NodeID> = []

    private static let lobbyKey = PlacementKey(name: "lobby")

    public init() {}

    /// The number of the installed view; `nil` before the first.
    public var viewNumber: UInt64? { placement.view?.number }

    /// Installs a view if it is newer.
    ///
    /// - Returns: whether the view was installed. View numbers rise within a lineage. A view of
    ///   another lineage belongs to another cluster, which this node has joined, and is always
    ///   installed.
    public mutating func install(_ view: View) -> Bool {
        if let present = placement.view, present.lineage == view.lineage,
            present.number >= view.number
        {
            return false
        }
        placement.install(view)
        return true
    }

    public mutating func linkUp(_ node: NodeID, capabilities: Capabilities = []) {
        reachable.insert(node)
        if capabilities.contains(.siteExtensions) { askingForSigns.insert(node) }
    }

    public mutating func linkDown(_ node: NodeID) {
        reachable.remove(node)
        askingForSigns.remove(node)
    }

    /// The confirmation of a request that goes to this server before the server has asked for one.
    func firstConfirmation(for node: NodeID) -> Confirmation {
        askingForSigns.contains(node) ? .missing : .unsupported
    }

    public func isReachable(_ node: NodeID) -> Bool { reachable.contains(node) }

    /// Whether the owners of a server's rooms wait for its copies. They don't if the view lacks it.
    func handsRoomsOver(_ node: NodeID) -> Bool {
        isReachable(node) && placement.view?.server(node) != nil
    }

    /// Stores the latest load report of a server.
    public mutating func record(_ load: NodeReport.Load, of node: NodeID) {
        placement.update(load, of: node)
    }

    public func route(to room: RoomCode) -> Route {
        route(PlacementKey(code: room.number))
    }

    /// The process that owns a room, whether it is reachable or not.
    func owner(of room: RoomCode) -> ServerInstance? {
        placement.owner(of: PlacementKey(code: room.number))
            .flatMap { placement.view?.server($0)?.serverInstance }
    }

    public var routeToLobby: Route { route(Self.lobbyKey) }

    private func route(_ key: PlacementKey) -> Route {
        guard let node = placement.owner(of: key) else { return .unknown }
        return reachable.contains(node) ? .open(node) : .broken(node)
    }

    /// Returns a code for a new room such that the server with the most free capacity owns it.
    public mutating func placeNewRoom(using generator: inout some RandomNumberGenerator) -> RoomCode
    {
        placeNewRoom(except: [], using: &generator) ?? .random(using: &generator)
    }

    /// Does the same, but skips servers that had no seat.
    ///
    /// - Returns: `nil` if no other server is reachable.
    public mutating func placeNewRoom(
        except full: Set<NodeID>, using generator: inout some RandomNumberGenerator
    ) -> RoomCode? {
        if !pinnedServers.isEmpty {
            guard full.isEmpty else { return nil }
            defer { pinnedRoomCount += 1 }
            let node = pinnedServers[pinnedRoomCount % pinnedServers.count]
            return placement.newRoom(on: node, using: &generator)
        }
        for node in full { placement.markFull(node) }
        // After a refusal, no overloaded server is asked: that would only add to its load.
        let reachable = full.isEmpty ? reachable : reachable.filter { !placement.isOverloaded($0) }
        return placement.newRoom(in: region, using: &generator) { node, _ in
            reachable.contains(node) && !full.contains(node)
        }
    }
}
