import ArgumentParser
import Monitoring
import NodeAdmin

/// `hokmd members`: lists the members of the cluster as gossip knows them.
struct MembersCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "members", abstract: "Lists the members of the cluster and their addresses.")

    @OptionGroup var options: OperatorOptions

    func run() throws { try options.show(GetMembers(), Self.lines) }

    static func lines(_ report: MembersReport, _ style: TerminalStyle) -> [String] {
        var table = TextTable(
            MemberCells.columns + ["GOSSIP", "LINK", "PLAYERS", "ADMIN"],
            numbers: ["ROOMS", "CONNECTIONS"],
            then: report.members.contains { $0.machine != nil } ? ["MACHINE"] : [])
        for member in report.members {
            let first = MemberCells.cells(
                member.node == report.ownName ? "\(member.node) *" : member.node, member.status,
                state: member.state, modes: member.modes, zone: member.zone, version: member.version
            )
            let rest: [String?] = [
                member.gossip, member.link, member.players, member.admin, "\(member.rooms)",
                "\(member.connections)", member.machine,
            ]
            table.rows.append(first + rest.map { .init($0 ?? "-") })
        }
        return table.lines(style)
    }
}

/// The first columns of the tables of `hokmd members` and `hokmd status`.
enum MemberCells {
    static let columns = ["NODE", "STATUS", "STATE", "MODES", "ZONE", "VERSION"]

    static func cells(
        _ name: String, _ status: ReportedStatus, state: String, modes: [String], zone: String,
        version: String
    ) -> [TextTable.Cell] {
        let tone: TextStyle =
            switch status {
            case .alive: .good
            case .suspect: .warning
            case .failed: .bad
            case .left: .faint
            }
        return [
            .init(name), .init(status.rawValue, tone),
            // The last state of a node that is gone no longer holds.
            [.failed, .left].contains(status)
                ? .init("-") : .init(state, state == "ready" ? .plain : .warning),
            .init(modes.joined(separator: "+")), .init(zone.isEmpty ? "-" : zone), .init(version),
        ]
    }
}
