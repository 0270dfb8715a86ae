internal import Game
internal import Link
internal import PlayerProtocol

// How watchers get seats.
//
// A seat shows its cards, and a player can open a second connection under any key. So a watcher
// gets no seat in the middle of a hand, unless the host of a private table admits the watcher, the
// watcher knows these cards already, or no person is left who could be cheated.
extension Room {
    /// Handles a watcher's `sit`.
    mutating func seatWatcher(
        _ session: SessionID, on wanted: Seat?, name: String, picture: UInt8, now: Milliseconds
    ) throws(ErrorCode) {
        guard let attendance, let key = attendance.watchers[session]?.key else { throw .notJoined }
        guard !attendance.bans.removed.contains(key) else { throw .removed }
        let allowed = seatsAllowed(to: key)
        if let wanted {
            guard wanted.index < table.position.seatCount else { throw .badMessage }
            guard openSeats.contains(wanted) else { throw .seatTaken }
            guard allowed.contains(wanted) else { throw .seatsLocked }
        }
        let candidates = wanted.map { [$0] } ?? allowed
        let profile = ClientProfile(level: 2, picture: picture, key: key)
        if let seat = candidates.first(where: { seat in
            !table.position.isRunning || attendance[seat]?.key == key
                || attendance.late.hadSeatInThisHand(seat, key)
        }) {
            return try admit(session, name: name, profile, to: seat, now: now)
        }
        let isInLine = self.attendance?.watchers.enqueue(
            session, name: name, picture: picture, connected: members)
        guard isInLine == true else { throw .roomFull }
        self.attendance?.watchers.prefer(wanted, for: session)
        self.attendance?.late.isInUse = true
        isDirty = true
        // The reply shows whether this has seated the watcher.
        if playerCount == 0 { seatLine(now: now) }
    }

    /// Handles the `admit` of a seated person.
    mutating func admitWatcher(_ ticket: Int, by own: Seat, now: Milliseconds) throws(ErrorCode) {
        guard own == table.position.hostSeat else { throw .notTheHost }
        // The host of a public table is a stranger to the other players.
        guard !table.identity.options.isPublic else { throw .notAllowed }
        guard table.position.isRunning, let watcher = line.first(where: { $0.ticket == ticket })
        else { throw .stale }
        try seatFromLine(watcher, isAdmitted: true, now: now)
    }

    /// Gives the watchers in line the seats that they may take now.
    mutating func seatLine(now: Milliseconds) {
        let isDealFresh = attendance?.late.isDealFresh == true
        if isDealFresh { attendance?.late.isDealFresh = false }
        guard attendance?.watchers.all.isEmpty == false, !table.position.isOver else { return }
        for watcher in line where table.position.isWaiting || isDealFresh || playerCount == 0 {
            // This fails if no seat is open to the watcher, or the host has removed the person.
            try? seatFromLine(watcher, isAdmitted: false, now: now)
        }
    }

    /// Sends `latecomers` to the members of level 2 who lack its present content.
    mutating func announceLatecomers() {
        guard attendance?.late.isInUse == true, var late = attendance?.late else { return }
        let waiting = line.compactMap { watcher in
            watcher.request.map {
                Latecomers.Waiting(ticket: watcher.ticket, name: $0.name, seat: seat(for: watcher))
            }
        }
        let present = Latecomers(waiting: waiting, seated: late.seated)
        if present != late.announced { (late.announced, late.informed) = (present, []) }
        let audience = members.filter { $0.level > 1 && !late.informed.contains($0.session) }
        if !audience.isEmpty {
            send(present.json(), to: audience)
            late.informed = members.map(\.session)
        }
        attendance?.late = late
    }

    private var line: [Watchers.Watcher] { attendance?.watchers.line(connected: members) ?? [] }

    private var openSeats: [Seat] {
        seatsWithoutPerson
            + Seat.all.filter { table.position.seats[$0.index]?.guest?.absence == .open }
    }

    private func seatsAllowed(to key: UInt64) -> [Seat] {
        guard table.position.isRunning else { return openSeats }
        guard table.identity.options.hasStandIn else { return [] }
        return openSeats.filter { attendance?.hasSeenOtherCards(key, than: $0) == false }
    }

    /// The seat that a watcher in line would get now.
    private func seat(for watcher: Watchers.Watcher) -> Seat? {
        let allowed = seatsAllowed(to: watcher.key)
        return allowed.first { $0 == watcher.wantedSeat } ?? allowed.first
    }

    private mutating func seatFromLine(
        _ watcher: Watchers.Watcher, isAdmitted: Bool, now: Milliseconds
    ) throws(ErrorCode) {
        guard let seat = seat(for: watcher), let request = watcher.request else { throw .seatTaken }
        let profile = ClientProfile(level: 2, picture: request.picture, key: watcher.key)
        try admit(watcher.session, name: request.name, profile, to: seat, now: now)
        guard table.position.isRunning else { return }
        let hand = table.position.handNumber
        attendance?.late.add(
            Latecomers.Seated(seat: seat, name: request.name, hand: hand, isAdmitted: isAdmitted))
        let oldClients = members.filter { $0.level == 1 }
        let text = "\(request.name) took a seat in hand \(hand) and sees its cards"
        send(ServerMessage.notice(text), to: oldClients)
    }
}
