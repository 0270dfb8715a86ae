internal import Core
internal import Game
internal import Gossip
internal import JSON
internal import Ledger
internal import Simulation

/// Checks R9 for results (docs/decisions/results.md): an end that a player saw is on a disk and
/// reaches the site, and no match has two results.
///
/// A match is *excused* once no file with its order or its result is left, if a fault has destroyed
/// one of them. Nodes that only leave must hand their entries over. It is also excused if it gets a
/// second room within the decision's limit for fewer than three voters with disks.
final class ResultOracle: ResultJudge {
    /// An order or a result, and the files that have had it.
    private struct Stored {
        let entry: LedgerEntry
        let result: JSONValue?
        var files: [SimulatedLedgerFile] = []
    }

    private unowned let players: SimulatedPlayers
    private var stored: [String: [Stored]] = [:]
    /// The sightings for which the site has not taken a result yet.
    private var owed: [Sighting] = []
    /// The only result of each match, by `match(id:room:)`.
    private var results: [String: JSONValue] = [:]
    private var requests: [String: (id: String, body: [UInt8])] = [:]
    private var bodies: [String: [UInt8]] = [:]
    private var taken: [String: JSONValue] = [:]
    private var excused: Set<String> = []
    /// The matches that a server has looked up while that limit applied.
    private var exposed: Set<String> = []
    private var goneCount = 0
    var files: [SimulatedLedgerFile] = []
    /// Called with each result that leaves the cluster.
    var inspect: (JSONValue) -> Void = { _ in }

    init(_ players: SimulatedPlayers) { self.players = players }

    /// Names a match. Only friends play several in one room.
    private func match(id: String?, room: String?) -> String {
        id.flatMap { players.areFriends || !$0.hasPrefix("~") ? $0 : nil } ?? "room \(room ?? "")"
    }

    private func match(of result: JSONValue) -> String {
        match(id: result["id"]?.string, room: result["room"]?.string)
    }

    func expect(_ condition: Bool, of match: String, _ text: @autoclosure () -> String) {
        guard !condition, !isExcused(match) else { return }
        players.expect(false, .results, "\(match): \(text())")
    }

    // MARK: Disks

    func committed(_ entries: [LedgerEntry], to file: SimulatedLedgerFile) {
        reviewFiles()
        for entry in entries where entry.isOrder || entry.isResult {
            let result = entry.isResult ? try? JSONValue.parse(entry.data) : nil
            let match = result.map(match(of:)) ?? entry.key
            var known = stored[match] ?? []
            let index = known.firstIndex {
                $0.entry.data == entry.data && $0.entry.room == entry.room
            }
            if index == nil {
                if entry.isOrder, isExposed(match) { excused.insert(match) }
                known.append(Stored(entry: entry, result: result))
            }
            // A result stands for its order too.
            for each in known.indices
            where each == index ?? known.count - 1 || (entry.isResult && known[each].entry.isOrder)
            {
                if !known[each].files.contains(where: { $0 === file }) {
                    known[each].files.append(file)
                }
            }
            stored[match] = known
        }
    }

    /// A ledger has answered that it lacks this match, to a server that is linked to these.
    func missed(_ match: String, in view: View, among ledgers: [NodeID]) {
        guard view.voters.members.count(where: { !$0.isVolatile }) < 3,
            let files = stored[match]?.first?.files,
            !files.contains(where: { !$0.isDestroyed && ledgers.contains($0.node.id) })
        else { return }
        exposed.insert(match)
    }

    func mayBePruned(_ id: String) -> Bool { false }
    func answered(_ id: String, room: RoomCode) {}

    func isExposed(_ match: String) -> Bool { exposed.contains(match) }

    /// Call this before a file gets entries, since these could hide a loss.
    private func reviewFiles() {
        let count = files.count { $0.isDestroyed } + files.count { $0.node.hasGone }
        guard count != goneCount else { return }
        goneCount = count
        for (match, known) in stored {
            let isLost = known.contains { each in
                each.files.contains(where: \.isDestroyed)
                    && each.files.allSatisfy { $0.isDestroyed || $0.node.hasGone }
            }
            if isLost { excused.insert(match) }
        }
    }

    func isExcused(_ match: String) -> Bool {
        reviewFiles()
        return excused.contains(match)
    }

    // MARK: Players

    /// Handles any message to a player of this room.
    func received(_ message: JSONValue, in room: String?, id: String? = nil) {
        guard let room, let sighting = Sighting.find(in: message, room: room, id: id) else {
            return
        }
        players.site?.count("seen_\(sighting.reason)")
        let candidates = matches(of: sighting)
        let isStored = candidates.contains { match in
            stored[match]?.contains { $0.result.map(sighting.agrees) == true } == true
        }
        players.expect(isStored, .results, "a player saw \(sighting), and no disk has that result")
        guard !candidates.contains(where: { taken[$0].map(sighting.agrees) == true }) else {
            return
        }
        if !owed.contains(sighting) { owed.append(sighting) }
    }

    private func matches(of sighting: Sighting) -> [String] {
        guard players.areFriends, sighting.id == nil else {
            return [match(id: sighting.id, room: sighting.room)]
        }
        return stored.filter { $0.value.contains { $0.result.map(sighting.agrees) == true } }.keys
            .sorted()
    }

    // MARK: The site

    /// Handles a result in a webhook or in the answer to a request.
    func reported(_ result: JSONValue) {
        let match = match(of: result)
        let first = results[match] ?? result
        results[match] = first
        expect(first == result, of: match, "the site gets \(result) after \(first)")
        inspect(result)
    }

    func posted(_ body: [UInt8], id: String, isTaken: Bool) {
        guard let event = try? JSONValue.parse(body), let result = event["data"] else {
            return players.expect(false, .results, "the webhook \(id) is malformed")
        }
        guard event["type"] == "match.ended" else { return }
        let match = match(of: result)
        reported(result)
        let first = requests[match] ?? (id, body)
        requests[match] = first
        expect(first.id == id, of: match, "the result has the webhook-id \(id) after \(first.id)")
        expect(bodies[id] ?? body == body, of: match, "\(id) is sent with other bytes: \(event)")
        bodies[id] = body
        guard isTaken else { return }
        let isRepeat = taken.updateValue(result, forKey: match) != nil
        players.site?.count(isRepeat ? "repeated" : result["reason"]?.string ?? "")
        owed.removeAll { $0.agrees(with: result) }
    }

    func hasResult(_ id: String) -> Bool { taken[id] != nil }

    /// Describes an end that a player saw and the site has not got; nil if there is none.
    var missingResult: String? {
        owed.first { !matches(of: $0).contains(where: isExcused) }.map { sighting in
            let other = matches(of: sighting).first.flatMap { results[$0] }
            return "a player saw \(sighting), and the site has \(other?.description ?? "no result")"
        }
    }

    var excusedCount: Int {
        reviewFiles()
        return excused.count
    }
}
