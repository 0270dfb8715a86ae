import Core
import Game
import JSON
import Link
import PlayerProtocol
import TestSupport
import Testing

@testable import Rooms

/// Two rooms get the same random requests. One of them moves to a new owner after every step, and
/// loses frames on the way. Its clients must notice nothing.
@Suite struct RandomCompanyTests {
    @Test(.tier(.check), arguments: 0..<Rounds.share(of: 2))
    func `a takeover after every step changes nothing for the clients`(run: Int) throws {
        let seed = testSeed &+ UInt64(run)
        var seeds = SplitMix64(seed: seed)
        let stages = (0..<2).map { _ in TableStage(players: 3) { $0.turnSeconds = 30 } }
        let (steady, moving) = (stages[0], stages[1])
        // This spectator keeps the room from ending.
        for stage in stages { stage.watch() }
        for number in 0..<500 {
            let stepSeed = seeds.next()
            for stage in stages { step(stage, seed: stepSeed, losesFrames: stage === moving) }
            try moving.takeOver()
            let place: Comment = "SEED=\(seed), step \(number)"
            try #require(
                moving.room.record(at: moving.now) == steady.room.record(at: steady.now), place)
            try #require(moving.clients.map(\.isIn) == steady.clients.map(\.isIn), place)
            for client in moving.clients where client.isIn { try check(client, in: moving, place) }
        }
        for (one, other) in zip(steady.clients, moving.clients) where one.isIn {
            #expect(one.events("cards") == other.events("cards"), "SEED=\(seed)")
            #expect(one.notes == other.notes, "SEED=\(seed)")
        }
    }

    /// The client's picture, built from events, must be the state that it would get now.
    private func check(_ client: TableClient, in stage: TableStage, _ place: Comment) throws {
        let seat = stage.room.state.players.seat(of: client.session)
        let fresh = TableClient(session: client.session, profile: client.profile)
        fresh.receive(
            Arrivals.joined(re: nil, seat: seat, in: stage.room.state)
                .json())
        try #require(client.seat == seat && client.unanswered == nil, place)
        try #require(client.seats == fresh.seats, place)
        try #require(client.cards == fresh.cards, place)
        for field in ["host", "ready", "paused", "match", "options"] {
            try #require(client.state[field] == fresh.state[field], place)
        }
    }

    private func step(_ stage: TableStage, seed: UInt64, losesFrames: Bool) {
        var generator = SplitMix64(seed: seed)
        func below(_ bound: Int) -> Int { .random(in: 0..<bound, using: &generator) }
        defer {
            stage.wait(0)
            // A server writes a record only at the end of a change.
            stage.change {}
        }
        let present = stage.clients.filter { $0.isIn && $0 !== stage[3] }
        guard !present.isEmpty, present.count > 5 || below(8) > 0 else {
            let gone = stage.clients.suffix(8).filter {
                !$0.isIn && $0.token != nil && !$0.wantsToLeave && $0.closeCode == nil
                    && $0.refusal == nil
            }
            switch below(3) {
            case 0 where !gone.isEmpty: stage.resume(gone[below(gone.count)])
            case 1: stage.join()
            default: stage.watch(name: "W\(stage.clients.count)")
            }
            return
        }
        let client = present[below(present.count)]
        let host = present.first { $0.seat == stage.position.hostSeat } ?? client
        let (seat, frames) = (Seat.all[below(4)], below(8))
        if losesFrames { stage.framesLeft = frames }
        if below(12) == 0 {
            let calls: [RoomRequest] = [
                .concede(true), .concede(false), .claim, .drawPartners, .strength(.easy),
                .strength(.normal),
            ]
            let call = calls.randomElement(using: &generator)!
            // A client that misses a concession must connect again.
            if call == .concede(true) { stage.framesLeft = .max }
            stage.ask(stage.position.isRunning ? client : host, call)
            return
        }
        switch below(stage.position.isRunning ? 50 : 18) {
        case 0: stage.disconnect(client)
        case 1: stage.send(client, below(2) == 0 ? .leave : .bots)
        case 2, 3: stage.sit(client, on: seat)
        case 4: stage.sit(client)
        case 5, 6: stage.wait([5_000, 31_000, 130_000][below(3)])
        case 7, 8:
            stage.ask(
                host,
                .arrange(SeatOrder((0..<stage.position.seatCount).shuffled(using: &generator))!))
        case 9: stage.ask(host, .remove(seat))
        case 10:
            var wanted = options(target: 1)
            wanted.houseRules.players = min(4, 2 + below(5))
            stage.ask(host, .options(wanted))
        case 11: stage.ask(host, .start)
        case 12...15: stage.ask(client, .again(isReady: below(5) > 0))
        case 16: stage.ask(client, .back)
        case 17: stage.send(client, .say(String(repeating: "س", count: 1 + below(200))))
        case 18: stage.admit(client, by: host)
        default: stage.playOne()
        }
    }
}
