internal import Calls
internal import JSON
internal import RoomMessages

/// A match that has a result with a record.
struct EndedMatch {
    /// The result as it is stored.
    let text: [UInt8]
    let record: MatchRecord
    private let result: JSONValue

    /// - Parameter match: the JSON with which its server has answered.
    init(_ match: [UInt8], id: String) throws(AdminRefusal) {
        var text: [UInt8] = []
        if var scanner = try? JSONScanner(match.span.bytes, depthMax: MatchRecord.depthMax),
            scanner.descend(to: "result")
        {
            text = scanner.compactText()
        }
        // Before the end, it would show the cards of all players.
        guard let result = try? JSONValue.parse(text, depthMax: MatchRecord.depthMax),
            !result.isNull
        else { throw .conflict("the match has no result yet") }
        let record: MatchRecord?
        do { record = try MatchRecord(of: result) } catch {
            throw .conflict("match \(id): \(error)")
        }
        guard let record else {
            throw AdminRefusal(
                .notFound, "the match has no record: it was lost, or played on release 0.3.0")
        }
        self.text = text
        self.result = result
        self.record = record
    }

    /// The record without what only the site may see: its `ref`, its users' IDs and their entries.
    var fileForPlayers: [UInt8] {
        let seats: [JSONValue] = (result["seats"]?.array ?? []).map {
            ["name": $0["name"] ?? .null, "forfeited": $0["forfeited"] ?? false]
        }
        let shown: JSONValue = ["seats": .array(seats)]
        return record.file(result: shown.bytes)
    }
}
