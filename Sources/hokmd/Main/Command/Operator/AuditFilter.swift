import ArgumentParser
import Core
import JSON
import Policy

/// The options that select entries of an audit log. An entry must match all that are given.
struct AuditFilter: ParsableArguments {
    @Option(help: "Only entries of this operator, whether a token proved the name or not.")
    var by: String?

    @Option(help: "Only this event or those that begin with this word: action, login, member, …")
    var event: String?

    @Option(help: "Only this action: drain, announce, keys, launch, …")
    var action: String?

    @Option(help: "Only entries with this text in a value, such as a node's name.")
    var match: String?

    @Option(
        help: "Only entries since this time: 2027-03-21, 2027-03-21T18:00Z, or an age such as 2h.")
    var since: MomentArgument?

    @Option(help: "Only entries before this time.")
    var until: MomentArgument?

    func validate() throws {
        guard let since, let until, until.past < since.past else { return }
        throw ValidationError("--until is before --since")
    }

    func includes(_ entry: JSONValue) -> Bool {
        if let by, (entry["by"] ?? entry["claimed"])?.string != by { return false }
        if let event, !Self.begins(entry["event"], with: event) { return false }
        if let action, !Self.begins(entry["action"], with: action) { return false }
        if let match, !Self.contains(entry, match) { return false }
        guard since != nil || until != nil else { return true }
        guard let time = entry["time"]?.string.flatMap({ Moment(text: $0) }) else { return false }
        return since.map { $0.past <= time } ?? true && until.map { time < $0.past } ?? true
    }

    private static func begins(_ value: JSONValue?, with words: String) -> Bool {
        guard let text = value?.string else { return false }
        return text == words || text.hasPrefix(words + " ") || text.hasPrefix(words + ":")
    }

    private static func contains(_ entry: JSONValue, _ text: String) -> Bool {
        let wanted = text.lowercased().utf8
        return AuditListing.details(of: entry).contains { member in
            let value = (member.value.string ?? "").lowercased().utf8
            return value.indices.contains { value[$0...].starts(with: wanted) }
        }
    }
}
