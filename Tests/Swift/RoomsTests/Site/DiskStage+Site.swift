import Core
import Game
import Gossip
import JSON
import PlayerProtocol
import Synchronization
import Testing

@testable import RoomMessages
@testable import Rooms

extension MatchOrder {
    /// A match of one hand for the users "u0" to "u3", without a time limit.
    static func ofFour(_ configure: (inout MatchOrder) -> Void = { _ in }) -> MatchOrder {
        var order = MatchOrder(seats: (0..<4).map { .user("u\($0)") }, digest: 1)
        (order.options.target, order.options.turnSeconds) = (1, 0)
        order.ref = Array(#"{"stake":50}"#.utf8)
        configure(&order)
        return order
    }
}

extension MatchAnswer {
    var json: JSONValue? {
        switch self {
        case .created(let bytes), .found(let bytes): try? JSONValue.parse(bytes)
        default: nil
        }
    }

    var isCreated: Bool { if case .created = self { true } else { false } }
    var isConflict: Bool { if case .conflict = self { true } else { false } }
}

extension DiskStage {
    /// Three voters with disks, and two servers without.
    static func cluster() -> (DiskStage, voters: [Node], servers: [Node]) {
        let stage = DiskStage()
        let voters = (0..<3).map { _ in stage.add(isServer: false) }
        stage.voters = voters
        let servers = (0..<2).map { _ in stage.add(hasDisk: false) }
        stage.agree()
        return (stage, voters, servers)
    }

    static func single(_ configure: (StageStore) -> Void = { _ in }) -> DiskStage {
        let stage = DiskStage()
        configure(stage.store)
        stage.add()
        stage.agree()
        return stage
    }

    var results: [JSONValue] { store.results }

    /// Sends a request about the match "m1" to the owner of the stage's code.
    ///
    /// - Returns: nil if it has no answer after 200 ms.
    @discardableResult
    func ask(_ action: MatchRequest.Action, id: String = "m1", at room: RoomCode? = nil)
        -> MatchAnswer?
    {
        var request = MatchRequest(id: id, action, lineage: lineage)
        request.room = room ?? code
        let ticket = UInt64(now.tableTime)
        let owner = nodes.first { $0.server?.manager.cluster.isOwner(of: request.room) == true }
        owner?.server?.setWallClock(wallClock)
        owner?.server?.handle(.request(request, ticket: ticket), now: now)
        wait(200)
        return answers[ticket]
    }

    /// Lets the user "uN" join as player N.
    func signIn(
        _ player: Int, as user: String? = nil, _ how: Attach? = nil,
        claims: (inout SignedUser) -> Void = { _ in }
    ) {
        while players.count <= player { players.append(Player(session: SessionID(0))) }
        players[player].profile = ClientProfile()
        var signed = SignedUser(id: user ?? "u\(player)")
        claims(&signed)
        players[player].profile.user = signed
        attach(player, how ?? .join(name: "P\(player)", nil))
    }

    func startOrdered(_ order: MatchOrder = .ofFour()) {
        #expect(ask(.order(order))?.isCreated == true)
        for player in 0..<4 { signIn(player) }
    }

    /// Makes a legal move for the seat on turn, with any house rules.
    func move() {
        var generator = SplitMix64(seed: table?.version ?? 0)
        guard let table, let turn = table.turn else { return }
        switch Bot(.easy).choose(table.view(for: .seat(turn.seat)), using: &generator) {
        case .trump(let suit): input(turn.seat.index, .trump(suit))
        case .play(let card): input(turn.seat.index, .play(card, turn.mark))
        case .house(let move): input(turn.seat.index, .house(move, turn.mark))
        default: Issue.record("the seat on turn has no move")
        }
    }

    func revoke(_ user: String, until time: UInt64 = 100) {
        var revocations = Revocations()
        revocations.add(Revocations.digest(of: user), until: time)
        for node in nodes { node.server?.handle(.change { $0.use(revocations) }, now: now) }
        wait(100)
    }

    /// The seats that the first result names as forfeiters.
    var forfeiters: [Int] {
        results.first?["seats"]?.array?.filter { $0["forfeited"] == true }.compactMap {
            $0["seat"]?.int
        } ?? []
    }

    /// Plays until the next card ends the match.
    func playToLastCard() {
        while var next = table, let turn = next.turn, let hand = next.position.hand {
            if turn.kind == .play {
                _ = try? next.apply(
                    .play(hand.legalPlays(of: turn.seat).lowest!), by: turn.seat, at: now.tableTime)
            }
            if next.position.isOver { return }
            play()
        }
    }
}

/// The secrets of a stage's rooms, which differ and are the same in each run.
final class StageSecrets: Sendable {
    private let count = Atomic<UInt8>(2)

    func next() -> Game.Seed {
        Game.Seed(bytes: Array(repeating: count.add(1, ordering: .relaxed).newValue, count: 32))!
    }
}
