import Core
import Game
import TestSupport
import Testing

@testable import RoomMessages
@testable import Rooms

/// Tries all orders of moving, stalling, dropping, returning and leaving, with pauses and failovers of the server.
/// The users may collude, since each may do anything.
@Suite struct StakeSearchTests {
    private struct Violation: Error, CustomStringConvertible {
        let rule: String
        var steps: [StakeWorld.Step] = []

        var description: String { "\(rule), after \(steps)" }
    }

    /// Returns the number of states.
    private func search(
        _ start: StakeWorld, allowing isAllowed: (StakeWorld.Step) -> Bool = { _ in true }
    ) throws -> Int {
        var seen: Set = [start.facts]
        var frontier = [(world: start, path: [StakeWorld.Step]())]
        while !frontier.isEmpty {
            for (world, path) in exchange(&frontier, with: []) {
                for step in world.steps where isAllowed(step) {
                    var next = world
                    try next.take(step)
                    if let rule = brokenRule(from: world, by: step, to: next) {
                        throw Violation(rule: rule, steps: path + [step])
                    }
                    guard next.result == nil, seen.insert(next.facts).inserted else { continue }
                    frontier.append((next, path + [step]))
                }
            }
        }
        return seen.count
    }

    private func brokenRule(from old: StakeWorld, by step: StakeWorld.Step, to new: StakeWorld)
        -> String?
    {
        let guilty = new.guilty
        let forfeited = new.forfeited
        for seat in new.seats where seat != old.facts.turn {
            guard old.facts.banks[seat.index] == new.facts.banks[seat.index] else {
                return "a clock runs only while the match waits for its user"
            }
        }
        guard forfeited.allSatisfy(guilty.contains) else { return "a user loses only by own doing" }
        guard forfeited == guilty else {
            return "a clock that began in a user's presence stops for no absence"
        }
        let innocent = new.variant.teams.filter { team in
            !guilty.contains { new.variant.team(of: $0) == team }
        }
        if let ending = new.result?.ending {
            if ending.reason == .abandoned {
                return new.facts.emptyTicks == StakeWorld.bankTicks
                    ? nil : "only an outage voids a match"
            }
            guard innocent.count < 2 else { return "no absence decides between two other teams" }
            return ending.winner == innocent.first ? nil : "the team without a forfeit wins"
        }
        guard innocent.count > 1 else { return "a match ends when one team is left" }
        guard zip(old.facts.banks, new.facts.banks).allSatisfy(>=) else {
            return "no time bank is refilled"
        }
        // So a move takes at most a turn, the user's time bank and the outage limit.
        guard step == .tick, old.facts.isOverdue, let turn = old.facts.turn else { return nil }
        func timeLeft(_ world: StakeWorld) -> Duration {
            world.facts.banks[turn.index] + world.facts.banks[world.seats.count]
        }
        return timeLeft(old) - timeLeft(new) == StakeWorld.tick ? nil : "each wait costs time"
    }

    @Test(.tier(.check), arguments: 2...4)
    func `no order of steps costs an honest user the stake, or lets a match last for ever`(
        users: Int
    ) throws {
        // The rare steps multiply the states, so larger tables have them for fewer seats.
        let rareSeats =
            Tier.current == .checkRelease ? [2, 3, 1][users - 2] : [2, 0, 0][users - 2]
        let states = try search(StakeWorld(users: users)) { step in
            switch step {
            case .loseGateway(let seat), .fallSilent(let seat): seat.index < rareSeats
            case .failover: rareSeats > 0
            case .tick, .move, .pause, .drop, .comeBack, .leave: true
            }
        }
        print("\(users) users: \(states) states")
        #expect(states > 100)
    }

    @Test(.tier(.check), arguments: StakeWorld.Fault.allCases)
    func `the search finds the fault if a rule is missing`(fault: StakeWorld.Fault) {
        #expect(throws: Violation.self) {
            try search(StakeWorld(users: fault == .leavingDecides ? 3 : 2, without: fault))
        }
    }
}
