import ArgumentParser
import NodeAdmin
import Text

/// `hokmd rooms`: lists the rooms with their servers and the state of their matches.
struct RoomsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rooms",
        abstract: "Lists the rooms, or shows what happened in one. Cards are never shown.")

    @Argument(help: "The code of a room, or the ID of a match.")
    var code: String?

    @Option(help: "The maximum number of rooms to list.")
    var limit = 100

    @OptionGroup var options: OperatorOptions

    func validate() throws {
        try requireOption("--limit", limit, in: 1...10_000)
        if let code, code.isEmpty || code.allSatisfy({ $0 == "." }) {
            throw ValidationError("'\(code)' is neither a room's code nor a match's ID")
        }
    }

    func run() throws {
        if let code {
            var call = GetRoom()
            call.code = code
            call.forwards = true
            call.hasTimeline = true
            return try options.show(call, Self.story)
        }
        var call = ListRooms()
        call.limit = limit
        call.forwards = true
        try options.show(call) { Self.lines($0, limit: limit, $1) }
    }

    static func lines(_ report: RoomsReport, limit: Int, _ style: TerminalStyle) -> [String] {
        let all = report.rooms + report.elsewhere.flatMap { $0.listed ?? [] }
        let shown = Array(all.sorted { $0.room < $1.room }.prefix(limit))
        let unlisted = report.elsewhere.filter { $0.listed == nil }
        let rest = unlisted.reduce(report.total - shown.count) { $0 - $1.rooms }
        let notes =
            (rest > 0 ? ["and \(rest) more; --limit shows them"] : [])
            + unlisted.map { "\(Quantities.counted($0.rooms, "room")) on \($0.node): ask there" }
            + (report.missing ?? []).map { "\($0) has failed, so its rooms are not listed" }
        let lines =
            (shown.isEmpty ? [] : table(of: shown, style)) + notes.map { style.text($0, .faint) }
        return lines.isEmpty ? ["no rooms"] : lines
    }

    static func story(of room: RoomReport, _ style: TerminalStyle) -> [String] {
        let head =
            room.phase == "ended" ? ["Room \(room.room) has ended."] : table(of: [room], style)
        guard let timeline = room.timeline else { return head }
        var table = TextTable(["TIME (UTC)", "NODE", "FAULT", "EVENT"])
        table.rows = timeline.events.map { event in
            let fault: TextTable.Cell =
                switch event.fault {
                case .cluster: .init("ours", .bad)
                case .player: .init("player's", .warning)
                case nil: .init("")
                }
            let time = "\(event.at.prefix(10)) \(event.at.dropFirst(11).prefix(8))"
            return [.init(time), .init(event.node), fault, .init(event.text)]
        }
        let missing = timeline.missing.joined(separator: ", ")
        return head + (table.rows.isEmpty ? [] : [""] + table.lines(style))
            + (missing.isEmpty ? [] : [style.text("The events of \(missing) are missing.", .faint)])
    }

    static func table(of rooms: [RoomReport], _ style: TerminalStyle) -> [String] {
        var table = TextTable(
            ["ROOM", "PHASE", "OWNER", "COPY"],
            numbers: ["EPOCH", "VERSION", "PLAYERS", "BOTS", "SPECTATORS"], then: ["PAUSED"])
        for room in rooms {
            let copies = room.successors.joined(separator: " ")
            table.rows.append([
                .init(room.room), .init(room.phase ?? "unknown"), .init(room.owner),
                copies.isEmpty ? .init("none", .warning) : .init(copies),
                number(room.epoch), number(room.version), number(room.players),
                number(room.bots), number(room.spectators), .init(room.paused ?? "", .bad),
            ])
        }
        return table.lines(style)
    }

    private static func number(_ value: (some BinaryInteger)?) -> TextTable.Cell {
        .init(value.map { "\($0)" } ?? "-")
    }
}
