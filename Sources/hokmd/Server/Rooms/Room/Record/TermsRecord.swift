internal import Core
internal import Game
internal import PlayerProtocol

/// The fields of `SiteState` that records of release 0.5.0 lack: terms, entries, the outcome, and the times of
/// moves. `StakeRecord` can't take them, because it ends with an optional field.
enum TermsRecord: RecordPart {
    static let tag: UInt8 = 0x5A

    static func isNeeded(by room: borrowing RoomState) -> Bool {
        guard let site = room.site else { return false }
        return sheets(of: site).contains { $0.journal?.timeline.isEmpty == false }
            || site.outcome != nil
            || site.terms.untagged != SiteTerms() || !site.entries.isEmpty
            || site.attendance.isWitnessed
            || site.attendance.hasForfeit
    }

    private static func sheets(of site: SiteState) -> [MatchSheet] {
        site.unstored.compactMap { if case .ended(let sheet, _) = $0.event { sheet } else { nil } }
            + [site.sheet].compactMap { $0 }
    }

    static func encode(_ room: borrowing RoomState, into writer: inout WireWriter, now: Instant) {
        guard let site = room.site else { return }
        site.terms.writeUntagged(to: &writer)
        writer.flags([site.attendance.isWitnessed, site.outcome != nil])
        for seat in Seat.all { writer.choice(site.attendance[seat].forfeit) }
        writer.count(site.entries.count)
        for entry in site.entries {
            writer.byte(entry.seat.rawValue)
            writer.text(entry.user)
            writer.text(entry.id)
        }
        if let outcome = site.outcome {
            writer.choice(outcome.reason)
            writer.result(winner: outcome.winner, score: outcome.score)
            writer.flags(Seat.all.map(outcome.userSeats.contains))
        }
        for sheet in sheets(of: site) { sheet.journal?.timeline.encode(into: &writer) }
    }

    static func decode(from reader: inout WireReader, into room: inout RoomState) throws(WireError)
    {
        guard var site = room.site.take() else { throw .badValue }
        site.terms = try SiteTerms(untagged: &reader)
        let flags = try reader.flags(count: 2)
        site.attendance.isWitnessed = flags[0]
        for seat in Seat.all { site.attendance[seat].forfeit = try reader.choice() }
        for _ in 0..<(try reader.count(max: Seat.all.count)) {
            site.entries.append(
                SiteState.Entry(
                    seat: try Seat(from: &reader), user: try reader.user(), id: try reader.user()))
        }
        if flags[1] {
            guard let reason: MatchEnding.Reason = try reader.choice() else { throw .badValue }
            let (winner, score) = try reader.result()
            let hasUser = try reader.flags(count: Seat.all.count)
            site.outcome = SiteState.Outcome(
                reason: reason, winner: winner, score: score,
                userSeats: Seat.all.filter { hasUser[$0.index] })
        }
        for index in site.unstored.indices {
            guard case .ended(var sheet, let ending) = site.unstored[index].event else { continue }
            sheet.journal?.timeline = try MatchTimeline(from: &reader)
            site.unstored[index].event = .ended(sheet, ending)
        }
        site.sheet?.journal?.timeline = try MatchTimeline(from: &reader)
        room.site = site
    }
}
