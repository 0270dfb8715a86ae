import Testing

@testable import Gateway

@Suite struct CountersTests {
    @Test func `events are counted apart and have a slot each`() {
        let counters = GatewayCounters()
        counters.count(.messages, 2)
        counters.count(.messages)
        counters.count(.lost)
        #expect(counters[.messages] == 3)
        #expect(counters[.lost] == 1)
        #expect(counters[.upgrades] == 0)
        #expect(GatewayCounters.Event.allCases.count <= GatewayCounters.slots)
    }

    @Test func `event names have the form of metric names`() {
        #expect(GatewayCounters.Event.refusedOrigin.name == "refused_origin")
        #expect(GatewayCounters.Event.lost.name == "lost")
    }
}
