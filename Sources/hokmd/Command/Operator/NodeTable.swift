import JSON

/// The table of nodes, one per row.
struct NodeTable {
    let nodes: [JSONValue]

    func lines(_ style: TerminalStyle) -> [String] {
        var table = TextTable([
            .init("NODE"), .init("STATUS"), .init("STATE"), .init("MODES"), .init("ZONE"),
            .init("VERSION"), .init("ROOMS", number: true), .init("PLAYERS", number: true),
            .init("CONNECTIONS", number: true), .init("CPU", number: true),
            .init("MEMORY", number: true),
        ])
        for node in nodes {
            let cpu = node["cpu"]?.double.map { "\(Int(($0 * 100).rounded()))%" } ?? "-"
            let memory = node["memory_bytes"]?.int.map(Quantities.bytes) ?? "-"
            table.rows.append([
                .init(node["node"]?.string ?? "?"), NodeTable.status(node), NodeTable.state(node),
                .init((node["modes"]?.array ?? []).compactMap(\.string).joined(separator: "+")),
                .init(node["zone"]?.string.flatMap { $0.isEmpty ? nil : $0 } ?? "-"),
                .init(node["version"]?.string ?? "?"), .init("\(node["rooms"]?.int ?? 0)"),
                .init("\(node["players"]?.int ?? 0)"), .init("\(node["connections"]?.int ?? 0)"),
                .init(cpu), .init(memory),
            ])
        }
        return table.lines(style)
    }

    static func status(_ node: JSONValue) -> TextTable.Cell {
        let status = node["status"]?.string ?? "?"
        let style: TextStyle =
            switch status {
            case "alive": .good
            case "suspect": .warning
            case "failed": .bad
            default: .faint
            }
        return TextTable.Cell(status, style)
    }

    static func state(_ node: JSONValue) -> TextTable.Cell {
        let state = node["state"]?.string ?? "?"
        return TextTable.Cell(state, state == "ready" ? .plain : .warning)
    }
}
