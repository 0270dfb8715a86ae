import Calls
import Core
import JSON
import Link
import Policy
import Testing

@testable import Scaler

@Suite struct TimelineTests {
    private var fixture: RecordsFixture

    init() throws {
        fixture = try RecordsFixture()
        try fixture.run(3)
    }

    private mutating func scale(to policy: String) throws {
        fixture.scaler.machine.reload(try pricedPolicy(active: policy))
        try fixture.run(1)
    }

    private mutating func receive(
        _ kind: NodeEvent.Kind, _ node: String, key: String, ago: Int = 0,
        _ fields: [String: String] = [:]
    ) {
        let time = (monday - .seconds(ago)).milliseconds
        fixture.records.receive(
            NodeEvent(key: key, milliseconds: time, kind: kind, node: node, fields: fields),
            rooms: 29, at: monday)
    }

    private mutating func see(_ versions: [String: String], ago: Int) {
        var records = fixture.records
        let nodes = versions.map { DeployWatch.Node(name: $0, version: $1, mode: 1) }
        records.deploys.observe(nodes, at: monday - .seconds(ago), in: &records.timeline)
        fixture.records = records
    }

    @Test mutating func `a scaling gets its result, and a standby gets both`() throws {
        var standby = Timeline()
        func share() {
            let bytes = fixture.scaler.machine.state.encode(events: fixture.records.timeline.shared)
            #expect(ScalerState(decoding: bytes) != nil)
            for event in ScalerState.events(in: bytes) { standby.add(event) }
        }
        fixture.scaler.becomesReady = false
        try scale(to: "busy")
        #expect(try fixture.sentences() == ["2 → 4 servers: starting"])
        share()
        try fixture.run(11)
        #expect(fixture.records.timeline.shared == [])
        for number in 1...4 { fixture.scaler.serve("auto-\(number)", rooms: 7) }
        try fixture.run(1)
        #expect(try fixture.sentences() == ["2 → 4 servers: ready after 12 s"])
        share()
        #expect(standby.events == fixture.records.timeline.events)

        fixture.scaler.performsAccepted = false
        try scale(to: "calm")
        #expect(try fixture.sentences().first == "4 → 2 servers: draining")
        fixture.scaler.performsAccepted = true
        try fixture.run(60)
        #expect(try fixture.sentences()[0].hasPrefix("4 → 2 servers: 14 rooms moved, gone after"))
    }

    @Test mutating func `a failed launch is the result of its scaling and a failure`() throws {
        fixture.scaler.becomesReady = false
        try scale(to: "busy")
        try fixture.run(25)
        #expect(try fixture.sentences(of: .scaling).last?.contains("failed after") == true)
        #expect(try fixture.sentences(of: .failure).count == 2)
        #expect(try fixture.ask(.history())["totals"]?["launches_failed"] == 2)
    }

    @Test mutating func `a failure counts once, and simultaneous ones fold`() throws {
        for key in ["a", "a", "b"] { receive(.failed, "s1", key: key, ago: 4_000) }
        #expect(fixture.records.timeline.events.count == 1)
        receive(.failed, "s1", key: "c", ago: 5)
        receive(.failed, "s2", key: "d")
        #expect(try fixture.sentences() == ["2 nodes failed: s1, s2", "s1 failed with 29 rooms"])
        #expect(try fixture.sentences(.live).count == 1)
    }

    @Test mutating func `an action has its author, and no time in the future`() throws {
        receive(.action, "b2", key: "a", ago: -500, ["action": "drain", "claimed": "ops"])
        let expected: JSONValue = [
            "at": "2027-03-01T00:00:00Z", "kind": "operator", "text": "Drained b2", "node": "b2",
            "by": "ops", "claimed": true,
        ]
        #expect(try fixture.ask(.events())["events"] == [expected])
    }

    @Test mutating func `a deploy lasts from its first node to its last`() throws {
        see(["s1": "0.9", "s2": "0.9"], ago: 900)
        let saved = fixture.records.deploys.takeChange()
        fixture.records.deploys = DeployWatch()
        fixture.records.deploys.restore(try #require(saved))
        see(["s1": "0.10", "s2": "0.9"], ago: 590)
        receive(.started, "s1", key: "a", ago: 600, ["version": "0.10"])
        see(["s1": "0.10"], ago: 310)
        see(["s1": "0.10", "s3": "0.10"], ago: 300)
        see(["s1": "0.10", "s3": "0.10", "s4": "0.10"], ago: 0)
        let expected: JSONValue = [
            "at": "2027-02-28T23:50:00Z", "kind": "deploy", "text": "0.10 on 2 nodes",
            "until": "2027-02-28T23:55:00Z",
        ]
        #expect(try fixture.ask(.events())["events"] == [expected])
    }
}
