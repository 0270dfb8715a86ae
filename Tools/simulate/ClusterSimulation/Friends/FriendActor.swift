internal import Core
internal import JSON
internal import PlayerProtocol
internal import Referee
internal import Simulation

/// The part of a simulated player that exists only at tables of friends. It carries out the steps
/// of a `Friend`, handles the loss of the seat, and runs this viewer's checks.
final class FriendActor {
    private var friend: Friend
    private let viewer: Int
    private unowned let table: PlayerTable
    private var sight = SightCheck()
    /// The seats on which the table has shown this player.
    private var ownSeats: Set<Int> = []
    /// Whether this spectator has sent `sit`, and has no answer yet.
    private var awaitsSeat = false
    private(set) var stall = StallCheck()
    private(set) var nextStepAt = Instant.never
    /// The player does nothing before this time.
    private(set) var awakeAt = Instant.origin

    private var clients: SimulatedPlayers { table.clients }

    init(viewer: Int, table: PlayerTable, plan: TablePlan) {
        self.viewer = viewer
        self.table = table
        friend = Friend(viewer, at: table.number, plan: plan, using: &table.clients.generator)
    }

    /// Turns the first request of a connection into this friend's.
    func greeting(_ request: JSONValue) -> JSONValue {
        friend.expectsClose = false
        awaitsSeat = false
        if !friend.hasKey, request["type"] != "resume" { table.referee.becameStranger(viewer) }
        guard friend.watchesFirst || friend.isVisitor, request["type"] == "join" else {
            return friend.introduce(request)
        }
        return friend.introduce(["type": "watch", "room": request["room"] ?? .null])
    }

    func step(as player: PlayerActor, now: Instant) {
        scheduleStep(now: now)
        guard nextStepAt != .never, awakeAt <= now, player.isQuiet, !friend.expectsClose else {
            return
        }
        let seat = table.referee.seat(of: viewer)
        let chart = table.referee.chart(of: viewer)
        switch friend.nextStep(on: seat, at: chart, using: &clients.generator) {
        case .send(let request):
            friend.expectsClose = request["type"] == "leave"
            if request["type"] == "sit", seat == nil {
                awaitsSeat = true
                sight.askForSeat()
                // A player who has left while the room was out of reach may have missed its own seating.
                ownSeats.formUnion(
                    table.seatedNames.filter { friend.isCalled($0.name) }.map(\.seat))
            }
            if let ticket = request["ticket"]?.int, clients.bug != .admittedWithoutHost {
                table.admittedTickets.insert(ticket)
            }
            player.request(request)
        case .goAway(let time): player.drop(for: time, now: now)
        case .doze(let time): awakeAt = now.advanced(by: time)
        case nil: break
        }
    }

    private func scheduleStep(now: Instant) {
        let pause = Duration.milliseconds(clients.generator.pick(Friend.pause))
        nextStepAt = clients.faultsEndedAt == nil ? now.advanced(by: pause) : .never
    }

    /// Checks a message after the referee has applied it.
    func received(_ message: JSONValue, now: Instant) {
        let seat = table.referee.seat(of: viewer)
        if let seat, maySitAtOnce(on: seat) { sight.admit() }
        if let leak = sight.leak(in: message, seat: seat, seeds: clients.oracle.seeds) {
            table.expect(
                false, .secrets, "table \(table.number) player \(viewer) gets \(leak) in \(message)"
            )
        }
        let chart = table.referee.chart(of: viewer)
        ownSeats.formUnion(chart.seats.indices.filter { friend.isCalled(chart[$0]?.name) })
        for event in message["events"]?.array ?? [] where event["type"] == "seated" {
            guard event["bot"] == false, let name = event["name"]?.string,
                let seat = event["seat"]?.int,
                !table.seatedNames.contains(where: { $0.name == name })
            else { continue }
            table.seatedNames.append((name, seat))
        }
        clients.count(message)
        if message["re"] != nil { awaitsSeat = false }
        switch message["type"]?.string {
        case "latecomers":
            let waiting = message["waiting"]?.array ?? []
            friend.tickets = waiting.compactMap { $0["ticket"] }
            for spectator in waiting {
                guard let name = spectator["name"]?.string else { continue }
                table.tickets[name] = spectator["ticket"]?.int
            }
        case "joined":
            scheduleStep(now: now)
            stall = StallCheck()
        case "notice" where message["code"] == "removed":
            friend.expectsClose = true
        case "running": stall = StallCheck()
        default: break
        }
        if clients.faultsEndedAt != nil { updateStall(now: now) }
    }

    /// Whether docs/protocol.md lets this player have the seat before the next deal.
    private func maySitAtOnce(on seat: Int) -> Bool {
        let chart = table.referee.chart(of: viewer)
        let ticket = table.referee.name(of: viewer).flatMap { table.tickets[$0] }
        return ticket.map(table.admittedTickets.contains) == true
            || (friend.hasKey && ownSeats.contains(seat))
            || chart.seats.indices.allSatisfy { $0 == seat || chart[$0]?.isBot != false }
            || chart.seats.indices.allSatisfy {
                chart[$0]?.isBot != false || chart[$0]?.isOpen == true
            }
    }

    func updateStall(now: Instant) {
        stall.update(
            table.referee.chart(of: viewer), turn: table.referee.turn(of: viewer), now: now)
    }

    /// Handles an error to the first request.
    ///
    /// - Returns: whether the player should connect again, without a token.
    func recovers(from code: String) -> Bool {
        switch code {
        case "room_full", "removed": friend.watchesFirst = true
        case "bad_token": loseSeat(code)
        default: return false
        }
        return true
    }

    /// - Returns: whether the close code means that the player has left or lost the seat.
    func recovers(fromClose code: UInt16?) -> Bool {
        let isExpected =
            code == CloseCode.left.rawValue && friend.expectsClose
        // A gateway closes with 4001 if the seat was lost while it could not reach the room.
        // It closes with 1012 if it has never learned of that seat.
        let isLost =
            code == CloseCode.takenOver.rawValue || code == CloseCode.restart.rawValue && awaitsSeat
        guard isExpected || isLost else { return false }
        loseSeat("the close code \(code ?? 0)")
        return true
    }

    /// Checks R2 for seats: a token is valid as long as the room shows its player. A player who
    /// leaves is not checked: a gateway confirms `leave` itself if no server has the room.
    private func loseSeat(_ how: String) {
        if !friend.expectsClose, let name = table.referee.name(of: viewer),
            let code = table.roomCode
        {
            table.expect(
                table.mayBeLost || !clients.hasSeat(name, in: code), .acknowledgedStays,
                "\(name) has a seat in \(code), and gets \(how)")
        }
        table.referee.lostSeat(viewer)
        friend.watchesFirst = clients.generator.chance(0.5)
    }
}
