internal import Game
internal import PlayerProtocol

/// Carries out what players and spectators send, each input once, and answers it.
enum Inputs {
    /// The answer follows the events of its version, because both go through the outbox.
    static func handle(
        _ input: RoomInput, id: Int64?, index: UInt64, from sender: Connection,
        in room: inout RoomState
    ) {
        let session = sender.session
        let log = room.players.inputs(of: session) ?? room.spectators[session]?.inputs
        var answer: [UInt8]?
        if let wasRefused = log?.wasRefused(index) {
            // The first answer was lost with a link.
            if wasRefused {
                answer = ServerMessage.error(re: id, repeatedRefusal(of: input, from: sender))
            }
        } else {
            do throws(ErrorCode) {
                try perform(input, from: sender, in: &room)
            } catch { answer = refusal(error, of: input, id: id, from: sender) }
            if !room.players.record(index, isRefused: answer != nil, of: session) {
                room.spectators.record(index, isRefused: answer != nil, of: session)
            } else if log?.lastIndex == 0, Entries.isDealRecent(in: room) {
                // The next owner must know too that the deal has arrived.
                room.audience.markChanged()
            }
        }
        let hasLeft = input == .leave && answer == nil
        if answer == nil, case .table(let request) = input {
            answer = TableRequests.reply(to: request, id: id, of: session, in: room)
        }
        if answer == nil, let id { answer = ServerMessage.ok(re: id, version: room.table.version) }
        room.audience.put(.acknowledged(session, index: index, message: answer), to: sender.gateway)
        guard hasLeft else { return }
        room.audience.remove(session)
        room.audience.put(.close(session, .left), to: sender.gateway)
    }

    /// The room does not store why it refused an input. A player's chat has only one usual reason.
    private static func repeatedRefusal(of input: RoomInput, from sender: Connection) -> ErrorCode {
        if sender.seat != nil, case .say = input { return .rateLimited }
        if sender.seat != nil, case .emote = input { return .rateLimited }
        return .stale
    }

    private static func refusal(
        _ error: ErrorCode, of input: RoomInput, id: Int64?, from sender: Connection
    ) -> [UInt8] {
        guard error == .badMessage, case .table(let request) = input,
            let field = request.wrongField(ofSpectator: sender.seat == nil)
        else { return ServerMessage.error(re: id, error) }
        return ServerMessage.badMessage(re: id, field)
    }

    private static func perform(
        _ input: RoomInput, from sender: Connection, in room: inout RoomState
    ) throws(ErrorCode) {
        if room.site != nil, let seat = sender.seat, input != .table(.silent), input != .leave {
            room.recordSignOfLife(seat)
        }
        switch (input, sender.seat) {
        // A move shows that the player is there, even if it is refused because a bot was faster.
        case (.trump, let seat?), (.house, let seat?), (.play, let seat?):
            room.setAbsence(.present, seat)
        default: break
        }
        switch (input, sender.seat) {
        case (.table(let request), _): try TableRequests.perform(request, from: sender, in: &room)
        case (.leave, nil): Departures.detach(sender.gateway, sender.session, in: &room)
        case (.say(let text), nil):
            try Spectating.say(text, isEmote: false, by: sender.session, in: &room)
        case (.emote(let name), nil):
            try Spectating.say(name, isEmote: true, by: sender.session, in: &room)
        case (_, nil): throw .notJoined
        case (.leave, let seat?):
            room.audience.remove(sender.session)
            if room.players.seat(of: sender.session) == seat { room.vacate(seat) }
        case (.bots, let seat?):
            guard room.isOpen else { throw .notAllowed }
            Hosts.noteAction(of: seat, in: &room)
            guard !room.options.isHosted || seat == room.position.hostSeat else {
                throw .notTheHost
            }
            guard room.position.isWaiting else { throw room.position.isOver ? .matchOver : .stale }
            room.seatBots()
        case (.say(let text), let seat?): try chat(.say(text), by: seat, in: &room)
        case (.emote(let name), let seat?): try chat(.emote(name), by: seat, in: &room)
        case (.trump(let suit), let seat?):
            if case .playing(let hand) = room.position.phase, hand.hakem == seat, hand.trump == suit
            {
                return
            }
            try attempt(.trump(suit), by: seat, in: &room)
        case (.house(let houseMove, let mark), let seat?):
            if let mark, let wasMade = room.position.hand?.wasMade(houseMove, by: seat, at: mark) {
                if wasMade { return }
                throw .stale
            }
            try attempt(.house(houseMove), by: seat, in: &room)
        case (.play(let card, let mark), let seat?):
            if let mark, let wasPlayed = room.table.wasPlayed(card, by: seat, at: mark) {
                if wasPlayed { return }
                switch room.position.phase {
                case .playing: throw .stale
                case .choosingTrump(let hand) where mark.hand != hand.number: throw .stale
                case .waiting, .choosingTrump, .over: break
                }
            }
            try attempt(.play(card), by: seat, in: &room)
        }
    }

    private static func chat(_ action: Action, by seat: Seat, in room: inout RoomState)
        throws(ErrorCode)
    {
        try room.site?.refuseIfMuted(room.players[seat]?.key)
        if room.site?.terms.allowsChat == false {
            guard case .emote(let name) = action, SiteTerms.emotes.contains(name) else {
                throw .notAllowed
            }
        }
        if room.hasStrangers, !room.chatLimit.allows(seat, now: room.now) { throw .rateLimited }
        try attempt(action, by: seat, in: &room)
    }

    private static func attempt(_ action: Action, by seat: Seat, in room: inout RoomState)
        throws(ErrorCode)
    {
        do throws(RuleViolation) { try room.attempt(action, by: seat) } catch {
            throw ErrorCode(error)
        }
    }
}
