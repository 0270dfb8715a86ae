internal import Core
internal import Game
internal import PlayerProtocol

/// The fields of `SiteState` that `SiteRecord` lacks, because that part has no length in a record of format 1.
enum StakeRecord: RecordPart {
    static let tag: UInt8 = 0x56

    static func isNeeded(by room: borrowing RoomState) -> Bool { room.site != nil }

    static func encode(
        _ room: borrowing RoomState, into writer: inout WireWriter, now: Instant
    ) {
        guard let site = room.site else { return }
        for user in site.users { writer.varint(user.issuedAt.map { $0 + 1 } ?? 0) }
        writer.count(site.reports.count)
        for report in site.reports { writer.fixed(report) }
        if site.origin != nil { site.attendance.encode(into: &writer, now: now) }
        if site.pool != nil {
            site.poolSettings.encode(into: &writer)
            writer.time(site.clock.end.map { $0 - now })
        }
        for (event, _) in site.unstored {
            switch event {
            case .ended(let sheet, _): write(sheet, to: &writer)
            case .reported(_, _, _, let details):
                writer.person(details.reporter)
                writer.count(details.match ?? 0)
            case .ordered, .started: break
            }
        }
        if let sheet = site.sheet { write(sheet, to: &writer) }
        if site.clock.spent > .zero { writer.time(site.clock.spent) }
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        guard var site = room.site.take() else { throw .badValue }
        for index in site.users.indices {
            let time = try reader.varint()
            site.users[index].issuedAt = time == 0 ? nil : time - 1
        }
        for _ in 0..<(try reader.count(max: Reports.countMax)) {
            site.reports.append(try reader.fixed())
        }
        if site.origin != nil { site.attendance = try Attendance(from: &reader, now: room.now) }
        if site.pool != nil {
            site.poolSettings = try PoolSettings(from: &reader)
            site.clock.end = try reader.time().map { [now = room.now] in now + $0 }
        }
        for index in site.unstored.indices {
            switch site.unstored[index].event {
            case .ended(let sheet, let ending):
                site.unstored[index].event = .ended(try completing(sheet, from: &reader), ending)
            case .reported(let person, let revision, let time, _):
                let reporter = try reader.person()
                let match = try reader.count(max: Int(Int32.max))
                let details = ReportDetails(reporter: reporter, match: match == 0 ? nil : match)
                site.unstored[index].event = .reported(
                    person, revision: revision, time: time, details)
            case .ordered, .started: break
            }
        }
        if let sheet = site.sheet { site.sheet = try completing(sheet, from: &reader) }
        if reader.remaining > 0 { site.clock.spent = try reader.time() ?? .zero }
        room.site = site
    }

    private static func write(_ sheet: MatchSheet, to writer: inout WireWriter) {
        writer.flags([sheet.journal != nil] + sheet.places.map(\.hasForfeited))
        sheet.journal?.encode(into: &writer)
    }

    @_lifetime(reader: copy reader)
    private static func completing(_ base: MatchSheet, from reader: inout WireReader)
        throws(WireError) -> MatchSheet
    {
        var sheet = base
        let flags = try reader.flags(count: 1 + sheet.places.count)
        for index in sheet.places.indices { sheet.places[index].hasForfeited = flags[1 + index] }
        if flags[0] { sheet.journal = try MatchJournal(from: &reader) }
        return sheet
    }
}
