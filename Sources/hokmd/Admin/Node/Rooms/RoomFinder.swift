import Calls
import Game
import Gossip
import Link
import NIOCore
import Rooms

/// Reports where rooms are, and the state of their matches.
struct RoomFinder {
    let queries: NodeQueries
    /// Nil if this node runs no rooms.
    let service: RoomsService?

    /// With the longest names, so many rooms stay below the 256 KiB of an answer between nodes.
    private static let pageRoomsMax = 400
    /// How long the other servers have to list their rooms. A command waits longer than this.
    private static let timeMax = Duration.seconds(3)

    init(_ node: AdminNode) {
        queries = node.queries
        service = node.parts.rooms
    }

    func rooms(limit: Int, counted reports: ReportStore, forwards: Bool) async -> RoomsReport {
        let snapshot = queries.gossip.snapshot
        let listings = await listings()
        let others = snapshot.present.filter {
            $0.id != snapshot.own.id && $0.modes.contains(.server)
        }
        let end = ContinuousClock.now + Self.timeMax
        let asked = others.map { server in
            Task { forwards ? await rooms(of: server, limit: limit, until: end) : nil }
        }
        var elsewhere: [RoomsReport.Elsewhere] = []
        for (server, task) in zip(others, asked) {
            let page = await task.value
            let count = page?.here ?? reports.load(of: server.id)?.rooms ?? 0
            if count > 0 {
                elsewhere.append(.init(node: server.name, rooms: count, listed: page?.rooms))
            }
        }
        let missing = (snapshot.view?.servers ?? []).map(\.id).filter {
            snapshot[$0]?.status.isPresent != true
        }
        return RoomsReport(
            total: elsewhere.reduce(listings.count) { $0 + $1.rooms }, here: listings.count,
            rooms: listings.prefix(limit).map(report(of:)), elsewhere: elsewhere,
            missing: missing.map(snapshot.name(of:)).sorted())
    }

    /// The state of a room that this node runs, or that its owner reports, or else of this node's copy. For any
    /// other room, only the servers that the placement assigns to it.
    func room(_ code: String, forwards: Bool) async -> RoomReport? {
        guard let code = RoomCode(code) else { return nil }
        let snapshot = queries.gossip.snapshot
        let place = snapshot.view.flatMap { Rendezvous($0).place(PlacementKey(code: code.number)) }
        let listing = await listing(of: code)
        guard let owner = listing?.holders.first?.id ?? place?.owner, owner != snapshot.own.id
        else { return listing.map(report(of:)) }

        let successors = [place?.successor, place?.third].compactMap { $0.map(snapshot.name(of:)) }
        var known =
            listing.map(report(of:))
            ?? RoomReport(
                room: code.description, owner: snapshot.name(of: owner),
                successor: successors.first, successors: successors)
        guard forwards else { return known }
        if let member = snapshot[owner],
            let page = try? await queries.ask(
                member, GetRoomPage(code: code.description), within: Self.timeMax)
        {
            // While a room moves, its former owner may have dropped it already.
            return page.rooms.first ?? listing.map(report(of:))
        }
        known.paused = "its server \(known.owner) does not answer"
        return known
    }

    /// The room with this code, or without one the rooms whose codes follow `after`.
    func page(of code: RoomCode?, after: String) async -> GetRoomPage.Answer {
        let all =
            if let code { await listing(of: code).map { [$0] } ?? [] } else { await listings() }
        let page = all.drop { $0.code.description <= after }.prefix(Self.pageRoomsMax)
        return .init(here: all.count, rooms: page.map(report(of:)))
    }

    /// Nil if the server does not answer in time.
    private func rooms(of server: ClusterMember, limit: Int, until end: ContinuousClock.Instant)
        async -> GetRoomPage.Answer?
    {
        guard var all = try? await queries.ask(server, GetRoomPage(), within: end - .now) else {
            return nil
        }
        while all.rooms.count < min(limit, all.here), let last = all.rooms.last, .now < end,
            let next = try? await queries.ask(
                server, GetRoomPage(after: last.room), within: end - .now),
            !next.rooms.isEmpty
        {
            all.rooms += next.rooms
        }
        return .init(here: all.here, rooms: Array(all.rooms.prefix(limit)))
    }

    private func listings() async -> [RoomListing] { (try? await service?.listing().get()) ?? [] }

    private func listing(of code: RoomCode) async -> RoomListing? {
        try? await service?.listing(of: code).get()
    }

    private func report(of room: RoomListing) -> RoomReport {
        let snapshot = queries.gossip.snapshot
        let holders = room.holders.map { snapshot.name(of: $0.id) }
        let phase =
            switch room.phase {
            case .waiting: "waiting"
            case .choosingTrump: "choosing_trump"
            case .playing: "playing"
            case .over: "over"
            }
        let paused = room.awaited.map { awaited in
            switch awaited {
            case .server(let id): "it waits for \(snapshot.name(of: id)) to confirm its copy"
            case .store: "it waits for the store"
            }
        }
        return RoomReport(
            room: room.code.description, owner: holders.first ?? snapshot.own.name,
            successor: holders.dropFirst().first,
            successors: Array(holders.dropFirst()), epoch: room.epoch, version: room.version,
            phase: phase, players: room.players, bots: room.bots, spectators: room.spectators,
            paused: paused)
    }
}
