import Core
import Link
import Testing

@Suite struct OverloadGateTests {
    /// Whether a loop without delay refuses tables, after it was overloaded with 1,000 players.
    private func isClosed(overloadedAt seconds: [Int], at second: Int, players: Int) -> Bool {
        var gate = OverloadGate()
        func update(_ delay: Duration, _ players: Int, _ second: Int) {
            gate.update(
                delay: delay, players: players, limit: OverloadLimit(),
                now: .origin.advanced(by: .seconds(second)))
        }
        for second in seconds {
            update(.milliseconds(9), 1_000, second)
            #expect(gate.isClosed)
        }
        update(.zero, players, second)
        return gate.isClosed
    }

    @Test(arguments: [(1, 1_000), (7, 1_013), (30, 1_250)])
    func `players grow slowly after a long overload`(seconds: Int, playersMax: Int) {
        #expect(!isClosed(overloadedAt: Array(0...20), at: 20 + seconds, players: playersMax))
        #expect(isClosed(overloadedAt: Array(0...20), at: 20 + seconds, players: playersMax + 1))
    }

    @Test(arguments: [([0], 2), ([0, 1], 11), ([0, 1, 8], 68), ([0, 1, 500], 502)])
    func `the recovery ends sooner after a brief overload`(seconds: [Int], end: Int) {
        #expect(isClosed(overloadedAt: seconds, at: end - 1, players: 5_000))
        #expect(!isClosed(overloadedAt: seconds, at: end, players: 5_000))
    }
}
