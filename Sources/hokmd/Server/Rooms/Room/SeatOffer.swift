internal import Game
internal import Link

/// What a public room offers the lobby's players. The room reports it whenever it differs.
struct SeatOffer: Equatable {
    /// The seats that a player gets at once.
    private(set) var freeSeats = 0
    /// Those that a player gets at the next deal.
    private(set) var lateSeats = 0
    /// These change whenever the rest of the report does, and need no allocation after a move.
    private var hand = 0
    private var target = 0
    private var latestPlayer: PlayerNumber = 0

    /// No seats.
    init() {}

    init(in room: borrowing RoomState) {
        // With house rules or bans, the room would refuse some of the lobby's players, and the
        // lobby would send them again.
        guard room.options.houseRules.isStandard, room.bans.removed.isEmpty else { return }
        if room.position.isWaiting {
            freeSeats = room.position.freeSeats.count
        } else if Self.reachesNextDeal(room), room.bans.knowsAllFormerSeats {
            let open = Seat.all.count { room.position.seats[$0.index]?.isOpen == true }
            lateSeats = max(0, open - room.spectators.line(room.audience).count)
        }
        guard hasSeats else { return }
        hand = room.position.isWaiting ? 0 : room.position.handNumber
        target = room.options.target
        latestPlayer = room.players.latestNumber
    }

    var hasSeats: Bool { freeSeats + lateSeats > 0 }

    /// Whether a player is there, and none can hold the match up.
    private static func reachesNextDeal(_ room: borrowing RoomState) -> Bool {
        room.options.hasStandIn && room.options.turnSeconds > 0 && room.position.isRunning
            && Seat.all.contains { !Results.isAbsent($0, in: room) }
    }

    func report(of room: borrowing RoomState) -> RoomEffect {
        guard hasSeats else { return .vacancy(room.code, freeSeats: 0, nil) }
        let players = Seat.all.compactMap { seat -> OpenTable.Player? in
            guard let player = room.players[seat], let occupant = room.position.seats[seat.index],
                !occupant.isOpen
            else { return nil }
            return OpenTable.Player(
                name: room.isUser(player.key) ? nil : occupant.name,
                picture: occupant.guest?.picture ?? 0)
        }
        let score = room.table.identity.variant.teams.map {
            UInt8(clamping: room.position.score[$0])
        }
        let table = OpenTable(
            room: room.code.id, target: target, hand: hand, score: score,
            seats: freeSeats + lateSeats, players: players)
        return .vacancy(room.code, freeSeats: freeSeats, players.isEmpty ? nil : table)
    }
}
