import JSON
import RoomMessages

/// Checks all hands, results and records of a file, in whatever lists and objects they are.
///
/// Invariant: the check fails unless each value of the file is one of these, another message of
/// hokmd, or an object around such values. So an edit can't hide beside a part that is right.
struct SavedFile {
    typealias Fault = SavedEvents.Fault

    private var hands = SavedHands()
    private var matches = SavedResult.List()
    /// The values that must follow the header of a record; nil outside of the record's list.
    private var restOfRecord: ArraySlice<JSONValue>?
    private var firstUnknown: JSONValue?
    /// Whether a hand of a record has come without the record's header.
    private var hasStrayHand = false
    /// Whether the file has a record as a replay's link shows it, which lacks the result.
    private var hasPlayersCopy = false

    private static let changedRecord = Fault(
        description: "the record was changed: it does not follow from its result")
    /// Enough of a value to find it in the file.
    private static let excerptLength = 40

    /// Returns one line or two for each hand and each result.
    static func verify(_ text: [UInt8]) throws -> [String] {
        var file = SavedFile()
        try SavedEvents.read(text, endOfList: { try file.endList() }) { value in
            if try !file.check(value), file.firstUnknown == nil { file.firstUnknown = value }
        }
        try file.endList()
        let results = file.matches.results.map(\.description)
        let verdicts = file.hands.verdicts.map(\.description) + results
        guard !verdicts.isEmpty else {
            throw Fault(description: "the file contains no hand with its deal and no result")
        }
        if let unknown = file.firstUnknown {
            let excerpt = TerminalStyle.clean(String(unknown.description.prefix(excerptLength)))
            throw Fault(
                description: "a value is no message of hokmd, so it can't be checked: \(excerpt)")
        }
        guard !file.hasStrayHand || results.isEmpty else { throw changedRecord }
        let limit =
            "a player's copy of a record has no result, so only its finished hands are checked"
        return verdicts + (file.hasPlayersCopy ? [limit] : [])
    }

    private mutating func endList() throws(Fault) {
        guard restOfRecord?.isEmpty != false else { throw Self.changedRecord }
        restOfRecord = nil
    }

    /// - Returns: false if the value has a part of which nothing is known.
    private mutating func check(_ value: JSONValue) throws -> Bool {
        if try checkAsPartOfRecord(value) { return true }
        if let list = value.array {
            let known = try list.count { try check($0) }
            try endList()
            return known == list.count
        }
        guard let members = value.members else { return false }
        // Programs differ in which of the two values they read.
        guard Set(members.map(\.key)).count == members.count else {
            throw Fault(description: "an object has a key twice")
        }
        try hands.verify(value)
        try matches.verify(value)
        let isReplay = value["type"] == "replay"
        if isReplay, value["events"]?.array?.contains(where: { $0["by"] != nil }) == true {
            hasStrayHand = true
        }
        // The site's `ref` may have any shape, and `hands` has seen the events of a replay.
        let parts = members.filter {
            ($0.value.kind == .object || $0.value.kind == .array)
                && !($0.key == "ref" && value["room"] != nil) && !($0.key == "events" && isReplay)
        }
        let known = try parts.count { try check($0.value) }
        let isMessage =
            ["type", "state", "error"].contains { value[$0]?.string != nil }
            || SavedResult.result(in: value) != nil
        return isMessage || known > 0 && known == parts.count
    }

    /// What `/v1/matches/ID/record` returns must follow from its result in every detail.
    private mutating func checkAsPartOfRecord(_ value: JSONValue) throws -> Bool {
        let isHeader =
            value["presence"]?.array != nil || value["unfinished"] != nil
            || value["type"] == "hokm_replay" && value["result"] != nil
        if isHeader {
            try endList()
            if value["result"]?.members?.map(\.key) == ["seats"] {
                hasPlayersCopy = true
                return true
            }
            guard let result = value["result"], let record = try MatchRecord(of: result),
                let file = try? JSONValue.parse(
                    record.file(result: result.bytes), depthMax: MatchRecord.depthMax)
            else { throw Self.changedRecord }
            restOfRecord = file.array?[...]
            try matches.verify(result)
        }
        guard restOfRecord != nil else { return false }
        guard let expected = restOfRecord?.popFirst(), MatchRecord.isSame(value, expected) else {
            throw Self.changedRecord
        }
        try hands.verify(value)
        return true
    }
}
