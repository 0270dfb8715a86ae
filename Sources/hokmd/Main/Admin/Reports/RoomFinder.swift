import Game
import Gossip
import Link
import NIOCore
import Rooms

/// Reports where rooms are, and the state of their matches.
struct RoomFinder {
    let gossip: GossipService
    /// Nil if this node runs no rooms.
    let service: RoomsService?
    let reports: ReportStore

    func rooms(limit: Int) async -> RoomsReport {
        let snapshot = gossip.snapshot
        let listings = (try? await service?.listing().get()) ?? []
        let others = snapshot.present.filter { $0.id != snapshot.own.id }
        let elsewhere = others.map {
            RoomsReport.Elsewhere(node: $0.name, rooms: reports.load(of: $0.id)?.rooms ?? 0)
        }
        return RoomsReport(
            total: elsewhere.reduce(listings.count) { $0 + $1.rooms }, here: listings.count,
            rooms: listings.prefix(limit).map(report(of:)),
            elsewhere: elsewhere.filter { $0.rooms > 0 })
    }

    /// The state of a room that this node runs or has a copy of. For any other room, only the
    /// servers that the placement assigns to it.
    func room(_ code: String) async -> RoomReport? {
        guard let code = RoomCode(code) else { return nil }
        let listing = (try? await service?.listing(of: code).get()).flatMap { $0 }
        if let listing { return report(of: listing) }
        let snapshot = gossip.snapshot
        guard let view = snapshot.view,
            let place = Rendezvous(view).place(PlacementKey(code: code.number)),
            // A room that is placed on this node but missing here does not exist.
            place.owner != snapshot.own.id
        else { return nil }
        let successors = [place.successor, place.third].compactMap { $0.map(snapshot.name(of:)) }
        return RoomReport(
            room: code.description, owner: snapshot.name(of: place.owner),
            successor: successors.first, successors: successors)
    }

    private func report(of room: RoomListing) -> RoomReport {
        let snapshot = gossip.snapshot
        let holders = room.holders.map { snapshot.name(of: $0.id) }
        let phase =
            switch room.phase {
            case .waiting: "waiting"
            case .choosingTrump: "choosing_trump"
            case .playing: "playing"
            case .over: "over"
            }
        return RoomReport(
            room: room.code.description, owner: holders.first ?? snapshot.own.name,
            successor: holders.dropFirst().first,
            successors: Array(holders.dropFirst()), epoch: room.epoch, version: room.version,
            phase: phase, players: room.players, bots: room.bots, spectators: room.spectators,
            paused: room.isPaused ? "its successor is out of reach" : nil)
    }
}
