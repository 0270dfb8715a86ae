import Core
import Game
import JSON
import Policy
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
                let text = value.bytes
                if seen[id] != text {
                    results.append(try SavedResult(value, id: id))
                    let earlier = seen.updateValue(text, forKey: id)
                    try require(earlier == nil, "it has two different results")
                }
                if !isResult(saved) { try compare(value, withEnvelope: saved) }
            } catch { throw Fault(description: "match \(id): \(error)") }
        }
    }

    /// It goes by several members, so that no change of one hides a result from the check.
    static func isResult(_ value: JSONValue) -> Bool {
        value["record"]?.string != nil
            || value["seats"] != nil && (value["reason"] != nil || value["ended_at"] != nil)
    }

    static func result(in value: JSONValue) -> JSONValue? {
        if isResult(value) { return value }
        if value["type"] == "match.ended" { return .some(value["data"] ?? .null) }
        if let result = value["result"], isResult(result) { return result }
        return value["state"] == "ended" && value["id"] != nil
            ? .some(value["result"] ?? .null) : .none
    }

    /// The checksum does not cover what a match or a webhook's body repeats of its result.
    private static func compare(_ result: JSONValue, withEnvelope envelope: JSONValue) throws(Fault)
    {
        // A site's own envelope may have an ID of its own, and the whole record.
        let ownKeys = envelope["state"] == nil ? ["id", "record"] : ["record"]
        for member in envelope.members ?? [] where !ownKeys.contains(member.key) {
            let isSame = result[member.key].map { MatchRecord.isSame($0, member.value) } ?? true
            try require(
                isSame, "the \(member.key) beside its result differs from the one in the result")
        }
        let state = envelope["state"]?.string
        try require(state != "waiting" && state != "playing", "its state contradicts its result")
        guard envelope["type"] == "match.ended", let end = result["ended_at"]?.string,
            let time = envelope["timestamp"]?.string
        else { return }
        try require(Moment(text: time) == Moment(text: end), "its timestamp is not its end")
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
            // Of three teams, one that has forfeited may have the most points.
            case "time_limit":
                variant.teams.filter { players == 3 || leaders == [$0] }.map(\.index)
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
