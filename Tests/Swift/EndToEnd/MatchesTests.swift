import JSON
import Referee
import TestSupport
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    @Suite struct MatchesTests {
        @Test func `many matches to seven at once have no fault`() async throws {
            print("seed \(seed)")
            let matches = Rounds.share(of: 100)
            try await withServer { server in
                let port = server.port
                let results = try await withThrowingTaskGroup(of: (Int, [Fault], [Int]).self) {
                    tasks in
                    for number in 0..<matches {
                        tasks.addTask {
                            var party = Party(port: port, seed: seed &+ UInt64(number))
                            try await party.sitDown(options: ["turn_seconds": 0])
                            try await party.play()
                            return (number, try await party.faults(), party.referee.score)
                        }
                    }
                    return try await tasks.reduce(into: []) { $0.append($1) }
                }
                #expect(results.count == matches)
                for (number, faults, score) in results {
                    #expect(faults == [], "match \(number) of seed \(seed)")
                    #expect(score.contains { $0 >= 7 })
                }
            }
        }

        @Test func `a quick player is seated with others, or with bots`() async throws {
            try await withServer { server in
                var party = Party(port: server.port)
                var rooms: Set<String> = []
                for number in 0..<4 {
                    let guest = try await party.arrive()
                    party.send(guest, ["type": "quick", "name": .string("q\(number)")])
                    let joined = try await party.wait(guest, for: "a seat") {
                        $0["type"] == "joined"
                    }
                    rooms.insert(try joined.text("room"))
                }
                #expect(rooms.count == 1)
                try await party.play(until: { $0.referee.score != [0, 0] })
                #expect(party.referee.faults == [])
            }
        }
    }
}
