import Game
import JSON
import RoomMessages

/// A match's result as a site has saved it. Reading it checks its seeds against their commitments,
/// its score and winner against its hands, and all of it against its record.
struct SavedResult: CustomStringConvertible {
    typealias Fault = SavedEvents.Fault

    private let id: String
    private let reason: String
    private let winner: Int?
    private let score: [Int]
    private let handCount: Int
    /// Nil if the result has no record.
    private let moveCount: Int?

    var description: String {
        let outcome = winner.map { "team \($0) won" } ?? "no winner"
        return
            "match \(id): \(reason), \(outcome), \(score.map(String.init).joined(separator: ":"))"
            + ", \(handCount) hands dealt as promised"
            + (moveCount.map { ", \($0) moves replayed" }
                ?? "; it has no record, so its moves, its players and who won each hand are not checked")
    }

    /// The results of a file. A result may be repeated, and is listed once.
    struct List {
        private(set) var results: [SavedResult] = []
        /// Each result by its ID, as text, which is far smaller than its tree.
        private var seen: [String: [UInt8]] = [:]

        /// Checks the value if it is a result, or a webhook's body or a match with one.
        mutating func verify(_ saved: JSONValue) throws(Fault) {
            guard let value = SavedResult.result(in: saved) else { return }
            guard let id = value["id"]?.string.map(TerminalStyle.clean) else {
                throw Fault(description: "a result has no id")
            }
            do throws(Fault) {
                let result = try SavedResult(value, id: id)
                let text = value.bytes
                let earlier = seen.updateValue(text, forKey: id)
                try require([nil, text].contains(earlier), "it has two different results")
                if earlier == nil { results.append(result) }
            } catch { throw Fault(description: "match \(id): \(error)") }
        }
    }

    /// If the text is what `/v1/matches/ID/record` returns, checks that all of it follows from its result.
    static func verifyRecordFile(_ text: [UInt8]) throws {
        let start = text.drop { $0 <= 0x20 }
        guard start.first == UInt8(ascii: "["), text.count <= recordFileBytesMax,
            let file = try? JSONValue.parse(text, depthMax: MatchRecord.depthMax),
            let header = file[0],
            header["presence"] != nil || header["unfinished"] != nil
                || header["type"] == "hokm_replay" && header["result"] != nil
        else { return }
        guard let result = header["result"], let record = try MatchRecord(of: result),
            let expected = try? JSONValue.parse(
                record.file(result: result.bytes), depthMax: MatchRecord.depthMax),
            MatchRecord.isSame(file, expected)
        else {
            throw Fault(description: "the record was changed: it does not follow from its result")
        }
    }

    /// As in the page, which opens such a file too.
    private static let recordFileBytesMax = 8 << 20

    private static func result(in value: JSONValue) -> JSONValue? {
        if let type = value["type"] {
            if type == "hokm_replay" { return value["result"] }
            return type == "match.ended" ? .some(value["data"] ?? .null) : .none
        }
        // A changed state must not hide a result from the check.
        if let result = value["result"], result.kind == .object { return result }
        if let state = value["state"] { return state == "ended" ? .some(.null) : .none }
        return value["reason"] != nil && value["error"] == nil ? .some(value) : .none
    }

    private init(_ value: JSONValue, id: String) throws(Fault) {
        guard let room = value["room"]?.string.flatMap({ RoomCode($0) }),
            let reason = value["reason"]?.string, let hands = value["hands"]?.array,
            let players = value["seats"]?.array?.count, HouseRules.playersRange.contains(players)
        else { throw Fault(description: "room, reason, seats or hands is malformed") }
        let variant = Variant(HouseRules(players: players))
        var counts = variant.emptyCounts
        var last = SavedHand?.none
        for hand in hands {
            let hand = try SavedHand(hand, in: room, of: variant, after: last)
            counts[hand.winner] += hand.points
            last = hand
        }
        self.id = id
        self.reason = reason
        handCount = hands.count
        winner = value["winner"]?.int
        score = variant.teams.map { counts[$0] }
        try Self.require(
            value["score"]?.array?.map(\.int) == score, "the points of its hands give \(score)")
        let leaders = variant.teams.filter { counts[$0] == counts.highest }
        let possible: [Int?] =
            switch reason {
            // The last hand takes a team to the target, which no other has reached.
            case "completed": leaders.filter { leaders == [$0] && $0 == last?.winner }.map(\.index)
            case "conceded": variant.teams.map(\.index)
            case "forfeit": variant.teams.map(\.index) + [nil]
            case "no_show": hands.isEmpty ? variant.teams.map(\.index) + [nil] : []
            case "abandoned", "cancelled", "lost": [nil]
            default: throw Fault(description: "its reason is unknown")
            }
        try Self.require(
            possible.contains(winner) && (winner != nil || value["winner"] == .null),
            "its winner does not follow from its hands and the reason \(reason)")
        // The release that writes `forfeited` also writes `record`.
        try Self.require(
            value["record"] != nil || value["seats"]?[0]?["forfeited"] == nil,
            "its record was removed")
        do { moveCount = try MatchRecord(of: value)?.moveCount } catch {
            throw Fault(description: error.description)
        }
    }

    fileprivate static func require(_ holds: Bool, _ fault: String) throws(Fault) {
        guard holds else { throw Fault(description: fault) }
    }
}

private struct SavedHand {
    let number: Int
    let winner: Team
    let points: Int

    init(
        _ value: JSONValue, in room: RoomCode, of variant: Variant, after last: SavedHand?
    ) throws(SavedResult.Fault) {
        guard let number = value["hand"]?.int, UInt32(exactly: number) != nil,
            let hakem = variant.seats.first(where: { $0.index == value["hakem"]?.int }),
            let winner = variant.teams.first(where: { $0.index == value["winner"]?.int }),
            let points = value["points"]?.int,
            let commitment = value["commitment"]?.string.flatMap({ Hex.decode($0) }),
            let seed = value["seed"]?.string.flatMap({ Hex.decode($0) }).flatMap(Seed.init(bytes:))
        else { throw SavedResult.Fault(description: "a hand is malformed") }
        self.number = number
        self.winner = winner
        self.points = points
        try SavedResult.require(number > (last?.number ?? 0), "hand \(number) is out of order")
        try SavedResult.require(
            Commitment(seed: seed, room: room, hand: number).bytes == commitment,
            SavedHands.Fault.broken(hand: number).description)
        let outcome = variant.outcome(
            winner: winner, hakem: hakem, losersTricks: value["kot"] == "none" ? 1 : 0)
        try SavedResult.require(
            value["kot"] == .string(outcome.0.name) && points == outcome.points,
            "hand \(number): its points do not follow from its hakem, winner and kot")
    }
}
