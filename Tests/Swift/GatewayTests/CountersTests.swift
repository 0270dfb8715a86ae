import Link
import Testing

@testable import Gateway

@Suite struct CountersTests {
    @Test func `events are counted apart and have a slot each`() {
        let counters = GatewayCounters()
        counters.count(.messages)
        counters.count(.messages)
        counters.count(.messages)
        counters.count(.connectionsLost)
        #expect(counters[.messages] == 3)
        #expect(counters[.connectionsLost] == 1)
        #expect(counters[.upgrades] == 0)
        #expect(counters.counts == Counts([.messages: 3, .connectionsLost: 1]))
    }
}
