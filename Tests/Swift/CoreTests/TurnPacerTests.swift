import Core
import Testing

@Suite struct TurnPacerTests {
    /// The end of the pause after each turn, in milliseconds.
    private func pauses(players: Int, cpu: Int = 0, interval: Int = 5, after turns: [Int64])
        -> [Int64?]
    {
        var pacer = TurnPacer()
        pacer.interval = .milliseconds(interval)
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

    @Test func `a loop without an interval pauses only while it is short of CPU`() {
        #expect(pauses(players: 50_000, cpu: 750, interval: 0, after: [100, 101]) == [nil, nil])
        #expect(pauses(players: 1_000, cpu: 900, interval: 0, after: [100, 101]) == [nil, 110])
    }

    @Test(arguments: [(750, 105), (825, 110), (900, 115), (1_000, 115)])
    func `a loop that is short of CPU gathers for longer`(cpu: Int, end: Int64) {
        #expect(pauses(players: 1_000, cpu: cpu, after: [100, 101]) == [nil, end])
    }

    @Test func `no pause follows a long turn or a quiet time`() {
        #expect(pauses(players: 1_000, after: [100, 101, 111, 900]) == [nil, 105, nil, nil])
    }
}
