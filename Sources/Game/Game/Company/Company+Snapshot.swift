internal import Core

extension Guest {
    func encode(into writer: inout WireWriter) {
        writer.count(Int(number))
        writer.raw([picture, absence.rawValue, isReady ? 1 : 0])
    }

    init(from reader: inout WireReader) throws(WireError) {
        self.init(number: try reader.guestNumber(), picture: try reader.picture())
        absence = try reader.code(Absence.self)
        isReady = try reader.flags(count: 1)[0]
    }
}

extension Position {
    /// Writes the company, the other fields, and then the guests.
    func encode(_ company: Company, into writer: inout WireWriter) {
        // The format has no company without a host or stand-ins. The end of a snapshot takes this back.
        var options = company.identity.options
        if !options.needsCompany { options.hasStandIn = true }
        options.encodeWhole(into: &writer)
        writer.raw(company.firstSecret.bytes)
        writer.count(company.match)
        writer.count(Int(company.host ?? 0))
        encode(into: &writer)
        for seat in Seat.all { seats[seat.index]?.guest?.encode(into: &writer) }
    }

    init(withCompany reader: inout WireReader, room: RoomCode) throws(WireError) {
        let options = try TableOptions(whole: &reader)
        let secret = Seed(bytes: try reader.take(Seed.byteCount))
        let match = try reader.count(max: Int(Int32.max))
        guard let secret, options.needsCompany, match > 0 else { throw .badValue }
        var company = Company(room: room, options: options, firstSecret: secret, match: match)
        let host = try reader.guestNumber()
        company.host = host == 0 ? nil : host
        try self.init(from: &reader, of: company.identity)
        self.company = company
        for seat in Seat.all where seats[seat.index]?.isBot == false {
            seats[seat.index]?.guest = try Guest(from: &reader)
        }
    }

    var withoutStandIns: Position {
        guard let company else { return self }
        var options = company.identity.options
        options.hasStandIn = false
        var position = self
        position.company = company.playing(match: company.match, options: options)
        return position
    }
}
