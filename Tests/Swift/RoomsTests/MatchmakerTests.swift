import Core
import FaultInjection
import Game
import Gossip
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// A user's number is also that of his first session.
@Suite struct MatchmakerTests {
    private struct Table {
        let room: RoomCode
        let at: Instant
        var seats: [Int: Seat] = [:]

        var users: Set<Int> { Set(seats.keys) }

        func arePartners(_ one: Int, _ other: Int) -> Bool {
            seats[one] != nil && seats[one]?.partner == seats[other]
        }
    }

    private let gateway = GatewayID(1)
    private let server = NodeID(rawValue: 9)
    private var matchmaker = Matchmaker()
    private var generator = SplitMix64(seed: TestSeed.value)
    private var now: Instant = 0

    init() { matchmaker.install(view([.init(id: server, instance: 1)])) }

    private func view(_ servers: [View.Server]) -> View {
        View(number: 1, lineage: 1, servers: servers, voters: Voters([]))
    }

    private func session(_ number: Int) -> SessionID { SessionID(UInt64(number)) }

    @discardableResult
    private mutating func seek(
        _ numbers: some Sequence<Int>, pool: String = "", party: String? = nil, rating: Int? = nil,
        region: String = "", wasFull: Bool = false, avoid: [Int] = [], issuedAt: UInt64? = nil,
        settings: (inout PoolSettings) -> Void = { _ in }
    ) -> [RoomFrame] {
        numbers.flatMap {
            // A number above 10,000 is another device of a user.
            var user = SignedUser(id: "u\($0 % 10_000)", pool: pool, party: party, rating: rating)
            settings(&user.poolSettings)
            user.avoided = avoid.map { Revocations.digest(of: "u\($0)") }
            user.issuedAt = issuedAt
            return matchmaker.seek(
                session($0), of: gateway, as: user, id: 1,
                wasFull: wasFull, region: region, now: now
            ).map(\.frame)
        }
    }

    /// Runs the rounds until this time, and returns their tables in order.
    private mutating func run(until end: Instant) -> [Table] {
        var tables: [Table] = []
        while let deadline = matchmaker.nextDeadline, deadline <= end {
            let frames = matchmaker.advance(to: deadline, using: &generator).map(\.frame)
            var announced: [RoomCode: [Seat]] = [:]
            for case .assigned(let session, let room, let seat, let players) in frames {
                if tables.last?.room != room { tables.append(Table(room: room, at: deadline)) }
                tables[tables.count - 1].seats[Int(session.rawValue)] = seat
                announced[room] = players
            }
            for table in tables where table.at == deadline {
                #expect(table.seats.values.sorted { $0.index < $1.index } == announced[table.room])
            }
        }
        now = end
        return tables
    }

    @Test
    mutating func `four users of a pool play after the draw, and fewer get bots after ten seconds`()
    {
        #expect(seek([1], pool: "a") == [.queued(session(1), id: 1, position: 1)])
        seek(2...5, pool: "b")
        seek(6...7, pool: "a")
        #expect(matchmaker.queueLength == 0)
        let tables = run(until: 60_000)
        #expect(tables.map(\.users) == [[2, 3, 4, 5], [1, 6, 7]])
        #expect(tables.map(\.at) == [4_250, 10_000])
        #expect(matchmaker.nextDeadline == nil)
    }

    @Test mutating func `a party are partners, and strangers who ask together mostly are not`() {
        var partnerships = 0
        for _ in 0..<300 {
            seek([1, 2])
            seek([3, 4], party: "p")
            seek(5...8, pool: "strangers")
            let tables = run(until: now + 4_250)
            #expect(tables.count == 2 && tables[0].arePartners(3, 4))
            if tables.last?.arePartners(5, 6) == true { partnerships += 1 }
        }
        #expect((50...150).contains(partnerships))
    }

    @Test mutating func `the member of a party waits for his partner`() {
        seek([1], party: "p")
        seek(2...4)
        #expect(run(until: 14_000).map(\.users) == [[2, 3, 4]])
        seek([5], party: "p")
        let tables = run(until: 60_000)
        #expect(tables.map(\.at) == [24_000] && tables[0].arePartners(1, 5))
    }

    @Test mutating func `without his partner he plays with strangers`() {
        seek([1], party: "p")
        seek([2], pool: "other", party: "p")
        #expect(run(until: 14_000).isEmpty)
        seek(3...5)
        let tables = run(until: 60_000)
        #expect(tables.map(\.users) == [[1, 3, 4, 5], [2]])
        #expect(tables.map(\.at) == [19_000, 25_000])
    }

    @Test mutating func `a party never sits on both sides`() {
        seek(1...5, party: "p")
        #expect(run(until: 60_000).map(\.users) == [[1, 2], [3, 4], [5]])
    }

    @Test mutating func `close ratings play together, and the range widens`() {
        for (number, rating) in [1500, 600, 3000, 1420, 1510, 1560, 700, 850, 1050].enumerated() {
            seek([number], rating: rating)
        }
        var tables = run(until: 60_000)
        #expect(tables.map(\.users) == [[0, 3, 4, 5], [1, 6, 7, 8], [2]])
        #expect(tables.map(\.at) == [4_250, 8_500, 10_000])
        seek([1], rating: .min)
        seek([2], rating: .max)
        tables = run(until: 120_000)
        #expect(tables.map(\.users) == [[1, 2]] && tables.map(\.at) == [70_000])
    }

    @Test mutating func `a user without a rating plays with those who have one`() {
        seek(1...3, rating: 2_000)
        seek([4])
        for user in 5...9 { seek([user], rating: user * 1_000) }
        #expect(run(until: 4_250).map(\.users) == [[1, 2, 3, 4]])
    }

    @Test mutating func `a second device takes the place of the first`() {
        seek([1])
        _ = run(until: 6_000)
        let other = GatewayID(2)
        #expect(
            matchmaker.seek(
                session(7), of: other, as: SignedUser(id: "u1", pool: ""), id: 3, now: now)
                == [
                    LobbyEffect(gateway, .close(session(1), .takenOver)),
                    LobbyEffect(other, .queued(session(7), id: 3, position: 1)),
                ])
        matchmaker.abandon(session(1), of: gateway)
        #expect(run(until: 10_000).map(\.users) == [[7]])
    }

    @Test mutating func `users leave with their socket or gateway, but not with a former link`() {
        seek(1...3)
        matchmaker.abandon(session(1), of: gateway)
        let user = SignedUser(id: "u2", pool: "")
        #expect(matchmaker.seek(session(2), of: GatewayID(2), as: user, id: nil, now: 0).count == 1)
        matchmaker.abandon(session(2), of: gateway)
        matchmaker.lost(gateway)
        #expect(run(until: 60_000).map(\.users) == [[2]])
    }

    @Test mutating func `a table needs four free seats, and the oldest gets them`() {
        seek(1...4, pool: "z")
        seek(5...8, pool: "a")
        matchmaker.record(NodeReport.Load(players: 5, capacity: 8), of: server)
        #expect(run(until: 20_000).isEmpty && matchmaker.queueLength == 8)
        matchmaker.record(NodeReport.Load(players: 4, capacity: 8), of: server)
        #expect(run(until: 21_000).map(\.users) == [[1, 2, 3, 4]])
        // This report does not include them yet.
        matchmaker.record(NodeReport.Load(players: 4, capacity: 8), of: server)
        #expect(run(until: 22_000).isEmpty && matchmaker.queueLength == 4)
    }

    @Test mutating func `users whom a full server refused keep their places`() {
        seek(1...4)
        #expect(run(until: 4_250).count == 1)
        seek(5...8, pool: "later")
        seek(1...4, wasFull: true)
        #expect(run(until: 15_000).isEmpty)
        matchmaker.record(NodeReport.Load(players: 0, capacity: 4), of: server)
        #expect(run(until: 16_000).map(\.users) == [[1, 2, 3, 4]])
    }

    @Test mutating func `a crowd plays in its region, and a party in that of its first member`() {
        let servers = ["eu", "us"].map {
            View.Server(
                id: NodeID(name: $0), instance: 1, zone: NodeLocation(region: $0, zone: "a").label,
                isRegional: true)
        }
        matchmaker.install(view(servers))
        seek([1], party: "p", region: "eu")
        seek([2], party: "p", region: "us")
        seek(3...22, region: "us")
        seek(23...40, region: "eu")
        let tables = run(until: 4_250).prefix(2)
        #expect(tables[0].arePartners(1, 2) && tables[0].users.isDisjoint(with: 3...22))
        #expect(tables[1].users.isSubset(of: Set(3...22)))
        let owners = tables.map {
            Rendezvous(view(servers)).owner(of: PlacementKey(code: $0.room.number))
        }
        #expect(owners == servers.map(\.id))
    }

    @Test mutating func `a full queue is seated once, with pools and parties intact`() {
        var users: [Int: SignedUser] = [:]
        for number in 0..<Lobby.waitingMax {
            let pool = "\(number / 2 % 7)"
            let party = number % 6 < 2 ? "\(number / 2)" : nil
            users[number] = SignedUser(id: "", pool: pool, party: party)
            seek(
                [number], pool: pool, party: party,
                rating: .random(in: 0...3_000, using: &generator))
        }
        #expect(seek([9_999]) == [.refused(session(9_999), .overloaded)])
        let tables = run(until: 10_000)
        #expect(tables.flatMap(\.users).sorted() == Array(0..<Lobby.waitingMax))
        #expect(tables.count { $0.users.count < 4 } <= 14)
        for table in tables {
            #expect(Set(table.users.map { users[$0]?.pool }).count == 1)
            #expect(
                table.users.allSatisfy { users[$0]?.party == nil || table.arePartners($0, $0 ^ 1) })
        }
    }

    @Test func `waiting users are sent to the new owner when the lobby moves`() {
        var service = LobbyService(on: server, seed: 1, draws: Randomness(seed: 1))
        let (view, load) = (
            view([.init(id: server, instance: 1)]), NodeReport.Load(players: 0, capacity: 9)
        )
        let seek = GatewayFrame.seek(session(1), id: 1, name: "Ana", user: SignedUser(id: "u1"))
        let moved = [LobbyEffect(gateway, .moved(session(1)))]
        _ = service.install(view, owner: server)
        _ = service.receive(seek, from: gateway, region: "", load: load, now: 0)
        #expect(service.deadline(before: 900) == 250 && service.deadline(before: 100) == 100)
        #expect(service.install(view, owner: NodeID(rawValue: 1)) == moved)
        #expect(service.deadline(before: nil) == nil)
        #expect(service.receive(seek, from: gateway, region: "", load: load, now: 0) == moved)
    }

    @Test mutating func `users meet only with equal settings, which may forbid bots`() {
        seek(1...3) { $0.allowsBots = false }
        seek([4])
        #expect(run(until: 60_000).map(\.users) == [[4]])
        seek([5]) { $0.allowsBots = false }
        #expect(run(until: 64_250).map(\.users) == [[1, 2, 3, 5]])
    }

    @Test mutating func `no two ratings at a table differ by more than the pool allows`() {
        for (user, rating) in [(1, 1_500), (2, 1_350), (3, 1_650), (4, 2_500)] {
            seek([user], rating: rating) { $0.ratingDifferenceMax = 200 }
        }
        let tables = run(until: 60_000).map(\.users)
        #expect(tables == [[1, 2], [3], [4]] || tables == [[1, 3], [2], [4]])
    }

    @Test mutating func `a pool for two seats no party against itself`() {
        seek(1...2, party: "p") { $0.options.houseRules = HouseRules(players: 2) }
        #expect(run(until: 5_000).isEmpty)
        seek([3]) { $0.options.houseRules = HouseRules(players: 2) }
        #expect(run(until: 9_000).map { Set($0.seats.values.map(\.index)) } == [[0, 1]])
    }

    @Test mutating func `a second device gets the user's running match, until that ends`() throws {
        seek(1...4)
        let room = try #require(run(until: 4_250).first).room
        seek(10_001...10_004)
        #expect(run(until: 9_000).isEmpty)
        let users = (1...4).map { Revocations.digest(of: "u\($0)") }
        matchmaker.matches.record(users, in: room, on: server)
        for user in 1...4 { matchmaker.arrived(session(user)) }
        #expect(
            matchmaker.advance(to: 9_250, using: &generator).map(\.frame)
                == (10_001...10_004).map { .matched(session($0), room, isNew: false) })
        matchmaker.matches.record([], in: room, on: server)
        seek(10_001...10_004)
        #expect(run(until: 14_000).count == 1)
    }

    @Test
    mutating func
        `ratings that fit no table keep none from forming, and bots take no user from one`()
    {
        for allowsBots in [false, true] {
            for (user, rating) in [1470, 1620, 1500, 1510, 1580, 1590].enumerated() {
                seek([user], rating: rating) {
                    $0.allowsBots = allowsBots
                    $0.ratingDifferenceMax = 100
                }
                if user == 1 { #expect(run(until: now + 9_000).isEmpty) }
            }
            let tables = run(until: now + 20_000).map(\.users)
            #expect(tables == (allowsBots ? [[0], [1], [2, 3, 4, 5]] : [[2, 3, 4, 5]]))
            matchmaker.lost(gateway)
        }
    }

    @Test
    mutating func `users of two regions meet, and without bots any rating does after ten seconds`()
    {
        seek([1, 2], rating: 1_000, region: "eu") { $0.allowsBots = false }
        seek([3, 4], rating: 3_000, region: "us") { $0.allowsBots = false }
        #expect(run(until: 60_000).map(\.at) == [10_000])
    }

    @Test mutating func `one user's list keeps two apart, also beside bots and in a party`() {
        seek([1], pool: "a", avoid: [2])
        seek([2], pool: "a")
        seek([3], pool: "b")
        seek([4], pool: "b", avoid: [3])
        seek([5], pool: "c", avoid: [7])
        seek([6, 7], pool: "c", party: "p")
        seek([8], pool: "d", party: "p")
        seek([9], pool: "d", party: "p", avoid: [8])
        #expect(run(until: 60_000).map(\.users) == [[1], [2], [3], [4], [5], [6, 7], [8], [9]])
    }

    @Test mutating func `a removed user leaves the queue, and returns only with a later token`() {
        var revocations = Revocations()
        revocations.add(Revocations.digest(of: "u1"), until: 100)
        seek(1...4, issuedAt: 100)
        #expect(matchmaker.use(revocations).map(\.frame) == [.refused(session(1), .removed)])
        #expect(seek([1], issuedAt: 100) == [.refused(session(1), .removed)])
        #expect(run(until: 5_000).isEmpty)
        seek([1], issuedAt: 101)
        #expect(seek([10_001]) == [.refused(session(10_001), .removed)])
        #expect(run(until: 10_000).map(\.users) == [[1, 2, 3, 4]])
    }

    @Test mutating func `no table begins before the server has the list of removed users`() {
        _ = matchmaker.use(nil)
        seek(1...4)
        #expect(run(until: 20_000).isEmpty)
        _ = matchmaker.use(Revocations())
        #expect(run(until: 20_250).count == 1)
    }

    @Test mutating func `time that a user has waited with another token brings no table sooner`() {
        seek([1], party: "p")
        seek([2]) { $0.allowsBots = false }
        _ = run(until: 14_000)
        seek([10_001, 10_002])
        #expect(run(until: 60_000).map(\.at) == [24_000])
    }

    @Test mutating func `a draw goes on as soon as a server has seats again`() {
        seek(1...8) { $0.allowsBots = false }
        matchmaker.record(NodeReport.Load(players: 0, capacity: 4), of: server)
        #expect(run(until: 5_000).count == 1)
        matchmaker.record(NodeReport.Load(players: 4, capacity: 12), of: server)
        #expect(run(until: 5_250).count == 1)
    }

    enum Trick: CaseIterable { case none, queueAgain, ownRegion, equalRating }

    /// The friends begin at each moment between two draws.
    @Test(arguments: [2, 3, 4], Trick.allCases)
    mutating func `two friends among two strangers a second mostly do not meet`(
        players: Int, trick: Trick
    ) {
        func settings(_ pool: inout PoolSettings) {
            pool.options.houseRules = HouseRules(players: players)
        }
        let tries = 120
        var meetings = 0
        for attempt in 0..<tries {
            let start = 24 + attempt % 24
            var tables: [Table] = []
            for round in 0... {
                if round % 2 == 0 {
                    let rating = Int.random(in: 1_450...1_550, using: &generator)
                    seek(
                        [100 + round], rating: trick == .equalRating ? rating : 1_500,
                        settings: settings)
                }
                if round == start || round == start + 9 && trick == .queueAgain {
                    for friend in [1, 2] { matchmaker.abandon(session(friend), of: gateway) }
                    seek(
                        [1, 2], rating: 1_500, region: trick == .ownRegion ? "far" : "",
                        settings: settings)
                }
                tables += run(until: now + 250)
                if tables.contains(where: { !$0.users.isDisjoint(with: [1, 2]) }) { break }
            }
            if tables.contains(where: { $0.users.isSuperset(of: [1, 2]) }) { meetings += 1 }
            matchmaker.lost(gateway)
            _ = run(until: now + 6_000)
        }
        #expect(meetings < tries / 2, "SEED=\(TestSeed.value)")
    }

    @Test mutating func `a match whose server is lost does not block its users for ever`() {
        matchmaker.matches.record([7], in: RoomCode("ABC234")!, on: server)
        matchmaker.lost(server)
        for (time, isKnown) in [(Instant.origin, true), (9_000, true), (10_000, false)] {
            matchmaker.matches.expire(now: time)
            #expect((matchmaker.matches.room(of: 7) != nil) == isKnown)
        }
    }
}
