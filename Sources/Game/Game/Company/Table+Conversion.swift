extension Table {
    /// Converts a table that has no company, as releases up to 0.5.0 stored it for some rooms.
    ///
    /// The history keeps its versions, so clients still get the events that they have missed. The hands
    /// before the history have no replay.
    ///
    /// - Parameter guest: the guest for each player who has or had that seat.
    /// - Returns: `nil` if the history breaks the rules.
    package func addingCompany(_ guest: (Seat) -> Guest) -> Table? {
        var base = history.base
        base.company = Company(
            room: identity.room, options: identity.options, firstSecret: identity.secret, match: 1)
        for seat in Seat.all where base.seats[seat.index]?.isBot == false {
            base.seats[seat.index]?.guest = guest(seat)
        }
        var table = Table(
            identity: identity, position: base,
            history: TableHistory(base: base, version: history.baseVersion), deadline: nil)
        for _ in 0..<base.handNumber - (base.isRunning ? 1 : 0) {
            table.log.recordVoidHand(hakem: Seat.all[0])
        }
        if base.isOver { table.log.recordEnd(at: base) }

        var details = history.details[...]
        for entry in history.entries {
            let turn = table.turn?.seat
            guard
                case (var action, let seat)? = EntryCode.decode(
                    entry, turn: turn, details: &details)
            else { return nil }
            if case .sit(let name) = action { action = .change(.seat(name: name, guest(seat))) }
            guard (try? table.apply(action, by: seat, at: 0)) != nil else { return nil }
        }
        var converted = Table(
            identity: identity, position: table.position, history: table.history, deadline: deadline
        )
        converted.log = table.log
        return converted
    }
}
