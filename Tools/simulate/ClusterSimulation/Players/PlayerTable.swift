internal import Core
internal import Game
internal import Gossip
internal import JSON
internal import Referee
internal import Simulation

/// The simulated players of one room, with a referee that checks what they receive. The referee
/// shares no code with the server.
final class PlayerTable {
    let number: Int
    unowned let clients: SimulatedPlayers
    var referee = MatchReferee()
    private(set) var players: [PlayerActor] = []
    private(set) var code: String?
    /// The newest version that the server acknowledged to a player. Every later state must contain
    /// it.
    private(set) var acknowledgedVersion = 0
    /// The error code with which the server told the players that the room no longer exists.
    private(set) var ending: String?
    private(set) var isConcluded = false
    private var overSince = Instant.never
    /// The tickets of the spectators in line by their names, and those that a host has sent `admit`.
    var tickets: [String: Int] = [:]
    var admittedTickets: Set<Int> = []
    /// The players whose seating any viewer has seen.
    var seatedNames: [(name: String, seat: Int)] = []
    private var texts = 0
    let isQuick: Bool
    let hasSpectator: Bool
    let options: JSONValue
    /// nil except for a table of friends.
    let plan: TablePlan?
    /// When the room's creator lost the connection, and the longest time without one.
    private var creatorAbsence = (since: Instant.never, longest: Duration.zero)
    /// When the room's creator asks for bots in the free seats.
    private(set) var botsAt: Instant

    init(_ number: Int, clients: SimulatedPlayers, now: Instant) {
        self.number = number
        self.clients = clients
        plan = clients.areFriends ? TablePlan(using: &clients.generator) : nil
        let count = clients.generator.pick(1...4)
        isQuick = clients.generator.chance(0.25)
        hasSpectator = plan == nil && !isQuick && clients.generator.chance(0.3)
        let seconds = clients.generator.chance(0.3) ? 0 : clients.generator.pick(2...40)
        options =
            plan?.options(using: &clients.generator) ?? [
                "target": .int(Int64(clients.generator.pick(1...2))),
                "turn_seconds": .int(Int64(seconds)),
            ]
        botsAt = now.advanced(by: .milliseconds(clients.generator.pick(500...5_000)))
        // A player who asks for any table does not know the others there, so there is only one.
        let people = isQuick ? 1 : count + (plan?.latecomers ?? (hasSpectator ? 1 : 0))
        for index in 0..<people {
            let viewer = referee.addViewer()
            let wait = clients.generator.pick(
                plan != nil && index >= count ? 0...30_000 : 0...2_000)
            players.append(
                PlayerActor(
                    viewer: viewer, table: self, isSpectator: hasSpectator && index == count,
                    at: now.advanced(by: .milliseconds(wait))))
        }
    }

    var roomCode: RoomCode? { code.flatMap { RoomCode($0) } }

    var nextDeadline: Instant {
        var next = Instant.never
        for player in players { next = min(next, player.nextDeadline) }
        return next
    }

    func wake(now: Instant) {
        for player in players where player.nextDeadline <= now { player.wake(now: now) }
        checkProgress(now: now)
    }

    func checkProgress(now: Instant) {
        let since = min(creatorAbsence.since, now)
        creatorAbsence = (
            players[0].isJoined ? .never : since,
            max(creatorAbsence.longest, since.duration(to: now))
        )
        reportRefereeFault()
        concludeIfOver(now: now)
    }

    /// The number of the table that a player belongs to, from the player's name.
    static func number(of name: String) -> Int? {
        name.dropFirst().split(separator: "p").first.flatMap { Int($0) }
    }

    /// The first request of a player who has no token.
    func greeting(of player: PlayerActor) -> JSONValue {
        let name = JSONValue.string("t\(number)p\(player.viewer)")
        if player.isSpectator { return ["type": "watch", "room": .string(code ?? "")] }
        if isQuick, code == nil { return ["type": "quick", "name": name] }
        guard let code else {
            return ["type": "create", "name": name, "options": options]
        }
        return ["type": "join", "room": .string(code), "name": name]
    }

    /// Whether a player can connect: the first one creates the room, and the others need its code.
    func isReady(for player: PlayerActor) -> Bool {
        player.viewer == 0 || code != nil
    }

    func joined(_ player: PlayerActor, now: Instant) {
        guard code == nil else { return }
        code = referee.room(of: player.viewer)
        clients.plays(number, in: code)
        for other in players where other !== player { other.skipPastDeadline(now: now) }
    }

    /// Whether the player should ask for bots now. The room's creator does so after waiting for
    /// other players.
    func wantsBots(_ player: PlayerActor, now: Instant) -> Bool {
        player.viewer == 0 && !isQuick && botsAt <= now
    }

    func acknowledged(_ version: Int) {
        clients.record(.acknowledged)
        acknowledgedVersion = max(acknowledgedVersion, version)
    }

    func nextText() -> String {
        texts += 1
        return "t\(number)m\(texts)"
    }

    /// Reports the referee's findings as violations of invariants (docs/architecture.md).
    private func reportRefereeFault() {
        guard let fault = referee.faults.first else { return }
        let invariant: Violation.Invariant =
            switch fault.requirement {
            case .leak, .privateCards, .twoHands: .secrets
            case .differingEvents: .oneHistory
            case .okBeforeFrame, .okWithoutMove: .acknowledgedStays
            case .reply: .inputOnce
            default: .eventsInOrder
            }
        expect(false, invariant, "table \(number), \(code ?? "-"): \(fault)")
    }

    /// Checks what the players see. They give up a room that has gone back with an excuse, because their
    /// referee can't follow it. The excuse covers only the room's history.
    func expect(
        _ condition: Bool, _ invariant: Violation.Invariant, _ text: @autoclosure () -> String
    ) {
        guard !condition else { return }
        let isOfHistory = [
            .oneHistory, .acknowledgedStays, .inputOnce, .eventsInOrder, .socketsStay,
        ].contains(invariant)
        if isOfHistory, instances.contains(where: clients.store.rooms.isExcused) {
            ending = ending ?? "an older state"
        } else {
            clients.expect(false, invariant, text())
        }
    }

    private var instances: [UInt64] { roomCode.map(clients.oracle.instances) ?? [] }

    /// Whether a restore has made the room's sessions start again.
    var hasJumped: Bool { instances.contains(where: clients.store.rooms.hasJumped) }

    // MARK: Rooms that ended

    var isOver: Bool {
        guard referee.hasEnded() else { return false }
        guard let plan else { return true }
        return clients.faultsEndedAt == nil && referee.chart(of: 0).match >= plan.matches
    }

    /// Whether a room of friends may have ended because it had no player left. The creator's seat
    /// becomes free after two minutes, and a client notices a lost connection within one.
    private var mayBeDeserted: Bool { plan != nil && creatorAbsence.longest >= .seconds(60) }

    /// Whether the room may be lost, given which servers have failed.
    var mayBeLost: Bool {
        guard let roomCode else { return false }
        return clients.oracle.mayBeLost(roomCode)
    }

    /// Whether the players wait for a room that no server runs.
    var waitsForMissingRoom: Bool {
        guard let roomCode, ending == nil, !isConcluded else { return false }
        return !clients.isRunning(roomCode)
    }

    /// Handles the answer that the room does not exist or does not know the player.
    func ended(_ how: String) {
        guard ending == nil else { return }
        ending = how
        guard !isOver, let roomCode, !mayBeDeserted else { return }
        let text = "table \(number): \(roomCode) ended with \(how), although"
        expect(mayBeLost, .acknowledgedStays, "\(text) a holder is alive")
        clients.record(.lost)
        // The room's server may have crashed while its answer was on the way.
        let hasJustCrashed = clients.storage.lastCrash.duration(to: clients.now) < .seconds(1)
        let isExcused = clients.store.rooms.excusesLoss(
            of: instances, isRunning: clients.isRunning(roomCode) || hasJustCrashed)
        clients.expect(isExcused, .stored, "\(text) no limit of the promise applies")
    }

    private func concludeIfOver(now: Instant) {
        guard !isConcluded else { return }
        guard ending != nil || isOver else { return }
        overSince = min(overSince, now)
        guard players.allSatisfy({ $0.isQuiet || ending != nil }) else { return }
        guard ending != nil || laggingPlayer == nil else { return }
        isConcluded = true
        // A player in the queue has already received an answer.
        if ending == nil, !isQuick {
            for player in players where !player.isJoined { referee.disconnected(player.viewer) }
            referee.finish()
            reportRefereeFault()
        }
        for player in players {
            if clients.leavesTables, player.isJoined { player.request(["type": "leave"]) }
            player.quit()
        }
    }

    /// A player who has not received everything that others have.
    private var laggingPlayer: PlayerActor? {
        players.first { $0.isJoined && referee.lags($0.viewer) }
    }

    /// What is still wrong at this table after all faults have ended; nil if nothing.
    func remainingProblem(isEndAwaited: Bool) -> String? {
        if isConcluded || ending != nil { return nil }
        if !isEndAwaited, mayBeLost { return nil }
        for player in players {
            if let text = player.remainingProblem {
                return "table \(number), \(code ?? "-"): \(text)"
            }
        }
        // The last frames may still be on their way to another region.
        guard isOver, let player = laggingPlayer,
            overSince == .never || overSince.duration(to: clients.now) > .seconds(1)
        else { return nil }
        return "table \(number), \(code ?? "-"): player \(player.viewer) misses the end"
    }
}

// These methods change nothing. They are `mutating` because the referee would otherwise be copied.
extension MatchReferee {
    fileprivate mutating func hasEnded() -> Bool { isOver }
    fileprivate mutating func lags(_ viewer: Int) -> Bool { isBehind(viewer) }
}
