import Core
import Testing

@Suite struct TurnPacerTests {
    /// The end of the pause after each turn, in milliseconds.
    private func pauses(players: Int, cpu: Int = 0, after turns: [Int64]) -> [Int64?] {
        var pacer = TurnPacer()
        pacer.cpuPermille = cpu
        pacer.players = players
        return turns.map {
            pacer.pause(at: Instant(nanoseconds: $0 * 1_000_000)).map { $0.nanoseconds / 1_000_000 }
        }
    }

    @Test func `few players are answered at once, however fast they are`() {
        #expect(pauses(players: 999, after: [100, 101, 102]) == [nil, nil, nil])
    }

    @Test func `many players get a turn every 5 ms`() {
        #expect(pauses(players: 1_000, after: [100, 101, 106, 114]) == [nil, 105, 110, 115])
    }

    @Test func `a gateway gathers for 12 ms, unless connections wait`() {
        var pacer = TurnPacer()
        pacer.tier = .gateway
        pacer.players = 1_000
        let start = Instant.origin + .seconds(1)
        #expect(pacer.pause(at: start) == nil)
        #expect(pacer.pause(at: start + .milliseconds(1)) == start + .milliseconds(12))
        pacer.skipPause()
        #expect(pacer.pause(at: start + .milliseconds(13)) == nil)
    }

    @Test(arguments: [(750, 105), (825, 110), (900, 115), (1_000, 115)])
    func `a loop that is short of CPU gathers for longer`(cpu: Int, end: Int64) {
        #expect(pauses(players: 1_000, cpu: cpu, after: [100, 101]) == [nil, end])
    }

    @Test func `no pause follows a long turn or a quiet time`() {
        #expect(pauses(players: 1_000, after: [100, 101, 111, 900]) == [nil, 105, nil, nil])
    }
}
