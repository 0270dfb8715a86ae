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
    /// Writes a position of level 2: its company, the fields of level 1, then the guests.
    func encode(_ company: Company, into writer: inout WireWriter) {
        company.identity.options.encodeWhole(into: &writer)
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
        guard let secret, options.isLevel2, match > 0 else { throw .badValue }
        var company = Company(room: room, options: options, firstSecret: secret, match: match)
        let host = try reader.guestNumber()
        company.host = host == 0 ? nil : host
        try self.init(from: &reader, of: company.identity)
        self.company = company
        for seat in Seat.all where seats[seat.index]?.isBot == false {
            seats[seat.index]?.guest = try Guest(from: &reader)
        }
    }
}
