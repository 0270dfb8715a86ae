import ArgumentParser
import Game
import Text

/// `hokmd rooms`: lists the rooms with their servers and the state of their matches.
struct RoomsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rooms", abstract: "Lists the rooms, or shows one. Cards are never shown.")

    @Argument(help: "The code of one room.")
    var code: String?

    @Option(help: "The maximum number of rooms to list.")
    var limit = 100

    @OptionGroup var options: OperatorOptions

    func validate() throws {
        try requireOption("--limit", limit, in: 1...10_000)
        if let code, RoomCode(code) == nil {
            throw ValidationError("'\(code)' is not a room code of six letters and digits")
        }
    }

    func run() throws {
        if let code {
            return try options.show(.room, name: code.uppercased()) {
                Self.lines([$0], here: 1, $1)
            }
        }
        try options.show(.rooms, query: "?limit=\(limit)") { (report: RoomsReport, style) in
            Self.lines(report.rooms, here: report.here, elsewhere: report.elsewhere, style)
        }
    }

    static func lines(
        _ rooms: [RoomReport], here: Int, elsewhere: [RoomsReport.Elsewhere] = [],
        _ style: TerminalStyle
    ) -> [String] {
        let others = elsewhere.map {
            style.text("\(Quantities.counted($0.rooms, "room")) on \($0.node): ask there", .faint)
        }
        guard !rooms.isEmpty else { return others.isEmpty ? ["no rooms"] : others }
        var table = TextTable(
            ["ROOM", "PHASE", "OWNER", "COPY"],
            numbers: ["EPOCH", "VERSION", "PLAYERS", "BOTS", "SPECTATORS"], then: ["PAUSED"])
        for room in rooms {
            let copies = room.successors.joined(separator: " ")
            table.rows.append([
                .init(room.room), .init(room.phase ?? "ask the owner"), .init(room.owner),
                copies.isEmpty ? .init("none", .warning) : .init(copies),
                number(room.epoch), number(room.version), number(room.players),
                number(room.bots), number(room.spectators), .init(room.paused ?? "", .bad),
            ])
        }
        let rest = here - rooms.count
        return table.lines(style)
            + (rest > 0 ? [style.text("and \(rest) more; --limit shows them", .faint)] : [])
            + others
    }

    private static func number(_ value: (some BinaryInteger)?) -> TextTable.Cell {
        .init(value.map { "\($0)" } ?? "-")
    }
}
