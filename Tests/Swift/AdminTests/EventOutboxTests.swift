import Calls
import Core
import Link
import Testing

@Suite struct EventOutboxTests {
    private var outbox = EventOutbox()
    private let scaler = ServerInstance(id: NodeID(rawValue: 1), instance: 1)

    private mutating func add(_ times: Range<Int64>) {
        for time in times {
            outbox.add(NodeEvent(key: "\(time)", milliseconds: time, kind: .failed, node: "s1"))
        }
    }

    private mutating func deliver(to scaler: ServerInstance) -> [Int64] {
        var times: [Int64] = []
        while let batch = outbox.batch(for: scaler) {
            times += batch.events.map(\.milliseconds)
            outbox.acknowledge(batch, by: scaler)
        }
        return times
    }

    @Test mutating func `the newest 256 events wait for a scaler`() {
        add(0..<300)
        #expect(deliver(to: scaler) == Array(44..<300))
    }

    @Test mutating func `events are repeated until they are acknowledged, and after a restart`()
        throws
    {
        add(0..<2)
        let batch = try #require(outbox.batch(for: scaler))
        #expect(outbox.batch(for: scaler) == batch)
        add(2..<3)
        outbox.acknowledge(batch, by: scaler)
        #expect(deliver(to: scaler) == [2])
        #expect(deliver(to: ServerInstance(id: scaler.id, instance: 2)) == [0, 1, 2])
    }
}
