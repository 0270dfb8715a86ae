import Core
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

@Suite struct LobbyTests {
    private let gateway = GatewayID(1)
    private var lobby = Lobby()
    private var generator = SplitMix64(seed: 5)
    /// The only server, unless a test adds others.
    private let server = NodeID(rawValue: 9)

    init() {
        lobby.install(view([server]))
    }

    private func view(_ servers: [NodeID], number: UInt64 = 1) -> View {
        View(
            number: number, lineage: 1, servers: servers.map { .init(id: $0, instance: 1) },
            voters: Voters([]))
    }

    /// The capacity that the server reports.
    private mutating func record(_ capacity: Int?) {
        if let capacity {
            lobby.record(NodeReport.Load(players: 0, capacity: capacity), of: server)
        }
    }

    private func session(_ number: Int) -> SessionID { SessionID(UInt64(number)) }

    private mutating func seek(_ number: Int, capacity: Int? = nil) -> [LobbyEffect] {
        record(capacity)
        return lobby.seek(session(number), of: gateway, id: Int64(number), using: &generator)
    }

    /// Players who were refused at their reserved seat.
    private mutating func seekAgain(_ number: Int, wasFull: Bool = true) -> [LobbyEffect] {
        lobby.seek(session(number), of: gateway, id: nil, wasFull: wasFull, using: &generator)
    }

    private mutating func assignSeats(capacity: Int? = nil) -> [LobbyEffect] {
        record(capacity)
        return lobby.assignSeats(using: &generator)
    }

    private mutating func abandon(_ number: Int, capacity: Int) -> [LobbyEffect] {
        record(capacity)
        return lobby.abandon(session(number), of: gateway, using: &generator)
    }

    private mutating func update(
        _ room: RoomCode, free: Int, capacity: Int = 100
    ) -> [LobbyEffect] {
        record(capacity)
        return lobby.update(room, freeSeats: free, by: server, using: &generator)
    }

    /// The room that a player was sent to.
    private func room(_ effects: [LobbyEffect], for number: Int) -> RoomCode? {
        for case .matched(session(number), let room, _) in effects.map(\.frame) { return room }
        return nil
    }

    private func queued(_ number: Int, at position: Int, isFirst: Bool = false) -> LobbyEffect {
        LobbyEffect(
            gateway,
            .queued(session(number), id: isFirst ? Int64(number) : nil, position: position))
    }

    private mutating func seek(_ number: Int, late: Bool, short: Bool = false) -> RoomCode? {
        record(100)
        let effects = lobby.seek(
            session(number), of: gateway, id: nil,
            preferences: QuickPreferences(acceptsRunning: late, isShort: short), using: &generator)
        return room(effects, for: number)
    }

    @discardableResult
    private mutating func offer(_ number: UInt32, seats: Int, hand: Int = 1, target: Int = 7)
        -> RoomCode
    {
        let table = OpenTable(
            room: RoomID(number: number)!, target: target, hand: hand, score: [0, 0],
            seats: seats, players: [])
        record(100)
        _ = lobby.update(
            table.code, freeSeats: hand == 0 ? seats : 0, table: table, by: server,
            using: &generator)
        return table.code
    }

    @Test mutating func `a waiting table comes before a running one, and that before a new one`() {
        let rooms = [offer(3, seats: 1, hand: 0), offer(2, seats: 1), offer(1, seats: 2)]
        #expect(lobby.listing.map(\.code) == rooms)
        #expect((1...4).map { seek($0, late: true) } == rooms + [rooms[2]])
        #expect(seek(5, late: true).map(rooms.contains) == false)
    }

    @Test
    mutating func `a running table gets no player who did not ask for it, or whom it refused`() {
        let running = offer(1, seats: 3)
        #expect(seek(1, late: true) == running && seek(2, late: false) != running)
        _ = abandon(2, capacity: 100)
        #expect(seek(1, late: true) != running)
    }

    @Test mutating func `a short match takes any player, and its players take no long one`() {
        let long = [offer(1, seats: 1, hand: 0), offer(2, seats: 3)]
        let short = offer(3, seats: 2, target: 3)
        #expect(seek(1, late: true, short: true) == short)
        #expect(seek(2, late: true) == long[0] && seek(3, late: true) == short)
        let new = seek(4, late: true, short: true)
        #expect(new.map((long + [short]).contains) == false)
        #expect(seek(5, late: false, short: true) == new && seek(6, late: false) != new)
    }

    @Test mutating func `the list is short, and has no table of a lost or replaced server`() {
        for number in 1...30 { offer(UInt32(number), seats: 3) }
        #expect(lobby.listing.map(\.room.number) == Array(1...12))
        lobby.lost(server)
        let kept = offer(31, seats: 3)
        #expect(lobby.listing.map(\.code) == [kept])
        lobby.install(view([NodeID(rawValue: 8)], number: 2))
        lobby.install(view([server], number: 3))
        record(100)
        #expect(lobby.listing.isEmpty)
    }

    @Test mutating func `each player receives a position and then a room, with four to a table`()
        throws
    {
        var rooms: [RoomCode] = []
        for number in 1...5 {
            let effects = seek(number, capacity: 100)
            #expect(effects.first == queued(number, at: 1, isFirst: true))
            #expect(effects.count == 2)
            rooms.append(try #require(room(effects, for: number)))
        }
        #expect(Set(rooms[..<4]).count == 1)
        #expect(rooms[4] != rooms[0])
        #expect(lobby.queueLength == 0)
    }

    @Test mutating func `the table that lacks the fewest players is filled first`() throws {
        let codes = (1...3).map { RoomCode(number: UInt32($0))! }
        #expect(update(codes[0], free: 3) == [])
        #expect(update(codes[1], free: 1) == [])
        #expect(update(codes[2], free: 2) == [])
        let rooms = (1...6).map { room(seek($0, capacity: 100), for: $0) }
        #expect(rooms == [codes[1], codes[2], codes[2], codes[0], codes[0], codes[0]])
        let next = room(seek(7, capacity: 100), for: 7)
        #expect(next != nil && !codes.contains(next!))
    }

    @Test mutating func `when the node is full players wait and receive each new position once`()
        throws
    {
        for number in 1...3 {
            #expect(
                seek(number, capacity: 0) == [queued(number, at: number, isFirst: true)])
        }
        // A player who waits already keeps his place.
        #expect(seek(2, capacity: 0) == [])
        #expect(assignSeats(capacity: 0) == [])
        #expect(abandon(2, capacity: 0) == [queued(3, at: 2)])
        #expect(abandon(2, capacity: 0) == [])
        let effects = assignSeats(capacity: 1)
        #expect(room(effects, for: 1) != nil)
        #expect(effects.dropFirst() == [queued(3, at: 1)])
        #expect(lobby.queueLength == 1)
    }

    @Test mutating func `a reserved seat counts as taken until its player has come`() throws {
        let code = try #require(room(seek(1, capacity: 2), for: 1))
        #expect(room(seek(2, capacity: 2), for: 2) == code)
        #expect(room(seek(3, capacity: 2), for: 3) == nil)
        #expect(update(code, free: 3, capacity: 1) == [])
        lobby.arrived(session(1))
        #expect(assignSeats(capacity: 1) == [])
        #expect(lobby.queueLength == 1)
    }

    @Test mutating func `a player who leaves before he takes his seat frees it`() {
        for number in 1...1_000 {
            #expect(room(seek(number, capacity: 4), for: number) != nil)
            #expect(abandon(number, capacity: 4) == [])
        }
        let rooms = (2_001...2_004).map { room(seek($0, capacity: 4), for: $0) }
        #expect(!rooms.contains(nil) && Set(rooms).count == 1)
    }

    @Test mutating func `a refused player who asks again is sent to another room`() throws {
        let code = try #require(room(seek(1, capacity: 100), for: 1))
        // Players with the room's code took the free seats.
        #expect(update(code, free: 0) == [])
        let second = try #require(room(seek(1, capacity: 100), for: 1))
        #expect(second != code)
        // The reserved seat is available again once the room reports free seats.
        #expect(update(code, free: 1) == [])
        #expect(room(seek(2, capacity: 100), for: 2) == code)
    }

    @Test mutating func `no player is sent to a room whose server is not connected`() throws {
        let code = try #require(room(seek(1, capacity: 100), for: 1))
        #expect(update(code, free: 3) == [])
        lobby.arrived(session(1))
        // The report that the room is full was lost.
        lobby.lost(server)
        let other = try #require(room(seek(2, capacity: 100), for: 2))
        #expect(other != code)
        #expect(update(code, free: 1) == [])
        #expect(room(seek(3, capacity: 100), for: 3) == code)
    }

    @Test
    mutating func
        `new tables go to the server with the most capacity, and none to one without weight`()
    {
        let (busy, idle, canary) = (NodeID(rawValue: 1), NodeID(rawValue: 2), NodeID(rawValue: 3))
        let view = view([busy, idle, canary])
        lobby.install(view)
        lobby.record(NodeReport.Load(players: 900, capacity: 1_000), of: busy)
        lobby.record(NodeReport.Load(players: 0, capacity: 1_000), of: idle)
        lobby.record(NodeReport.Load(players: 0, capacity: 1_000, weight: 0), of: canary)
        let placement = Rendezvous(view)
        for number in 1...40 {
            guard let room = room(seek(number), for: number) else {
                Issue.record("nobody is sent anywhere")
                return
            }
            #expect(placement.owner(of: PlacementKey(code: room.number)) == idle)
        }
    }

    @Test mutating func `a server that was full is used again once it reports free seats`() {
        let (one, other) = (NodeID(rawValue: 1), NodeID(rawValue: 2))
        let view = view([one, other], number: 2)
        let placement = Rendezvous(view)
        lobby.install(view)
        // Both have become full since their last report.
        for server in [one, other] {
            lobby.record(NodeReport.Load(players: 5, capacity: 6), of: server)
        }
        var asked: [NodeID?] = []
        var effects = seek(1)
        while let room = room(effects, for: 1), asked.count < 10 {
            asked.append(placement.owner(of: PlacementKey(code: room.number)))
            effects = seekAgain(1)
        }
        #expect(Set(asked) == [one, other] && asked.count == 2)
        // He knows his position, so he receives nothing more.
        #expect(effects == [] && assignSeats() == [] && lobby.queueLength == 1)
        lobby.record(NodeReport.Load(players: 5, capacity: 6), of: other)
        #expect(room(assignSeats(), for: 1) != nil)
    }

    @Test mutating func `a player whose reserved seat was taken is first in the queue again`() {
        #expect(room(seek(1, capacity: 1), for: 1) != nil)
        #expect(room(seek(2), for: 2) == nil)
        #expect(room(seek(3), for: 3) == nil)
        #expect(seekAgain(1) == [queued(2, at: 2), queued(3, at: 3)])
        var order: [Int] = []
        for _ in 1...3 {
            let effects = assignSeats(capacity: 1)
            order += (1...3).filter { room(effects, for: $0) != nil }
            lobby.arrived(session(order.last ?? 0))
        }
        #expect(order == [1, 2, 3])
    }

    @Test mutating func `no player is sent twice to a room that was full`() throws {
        let code = try #require(room(seek(1, capacity: 100), for: 1))
        #expect(update(code, free: 3) == [])
        let second = try #require(room(seekAgain(1, wasFull: false), for: 1))
        #expect(second != code)
    }

    @Test mutating func `a table is not filled where the server is full`() throws {
        let (one, other) = (NodeID(rawValue: 1), NodeID(rawValue: 2))
        let view = view([one, other], number: 2)
        let placement = Rendezvous(view)
        lobby.install(view)
        let number = try #require(placement.code(ownedBy: one, using: &generator))
        let code = try #require(RoomCode(number: number))
        lobby.record(NodeReport.Load(players: 6, capacity: 6), of: one)
        lobby.record(NodeReport.Load(players: 0, capacity: 6), of: other)
        #expect(lobby.update(code, freeSeats: 2, by: one, using: &generator) == [])
        let table = try #require(room(seek(1), for: 1))
        #expect(placement.owner(of: PlacementKey(code: table.number)) == other)
    }

    /// Cluster seed 8812066: the room was still running on servers that were cut off, and was
    /// opened a second time for a player who was sent there.
    @Test mutating func `no player is sent to a room that moved before its new server reports it`()
        throws
    {
        let code = RoomCode(number: 1)!
        #expect(update(code, free: 3) == [])
        let nextOwner = NodeID(rawValue: 1)
        lobby.install(view([nextOwner], number: 2))
        lobby.record(NodeReport.Load(players: 0, capacity: 100), of: nextOwner)
        #expect(try #require(room(seek(1), for: 1)) != code)
        #expect(lobby.update(code, freeSeats: 1, by: nextOwner, using: &generator) == [])
        #expect(room(seek(2), for: 2) == code)
    }

    /// Cluster seed 2000009241: the first player had opened the room on a server that was cut off
    /// later.
    @Test
    mutating func `a new table is offered to no other player if another server owns its code`()
        throws
    {
        let first = try #require(room(seek(1), for: 1))
        #expect(room(seek(2), for: 2) == first)
        let nextOwner = NodeID(rawValue: 1)
        lobby.install(view([nextOwner], number: 2))
        lobby.record(NodeReport.Load(players: 0, capacity: 100), of: nextOwner)
        #expect(try #require(room(seek(3), for: 3)) != first)
    }

    @Test mutating func `a queue that is full turns people away`() {
        for number in 1...Lobby.waitingMax { _ = seek(number, capacity: 0) }
        let last = Lobby.waitingMax + 1
        #expect(
            seek(last, capacity: 0) == [LobbyEffect(gateway, .refused(session(last), .overloaded))])
        #expect(lobby.queueLength == Lobby.waitingMax)
    }
}
