import Core
import Policy
import Testing

@testable import Provisioners
@testable import Scaler

@Suite struct BalancerFleetTests {
    private static let section = "balancers: {min: 2, max: 5, hold: 20s}"
    private static let dns = "dns: {command: publish, ttl: 30s}"

    /// Two balancers of the operator, in a cluster that has settled.
    private func settled(_ lines: String..., mode: String = "act") throws -> ScalerFixture {
        var settings = ScalerSettings()
        settings.invites = true
        var fixture = ScalerFixture(
            try testPolicy(mode: mode, more: lines.joined(separator: "\n")), settings: settings)
        fixture.addBalancer("m1", at: "203.0.113.1")
        fixture.addBalancer("m2", at: "203.0.113.2")
        fixture.run(15)
        _ = fixture.takeActions()
        return fixture
    }

    private func moves(_ fixture: inout ScalerFixture) -> [String] {
        fixture.takeEffects().compactMap {
            if case .movePlayers(let count, let node, let delay) = $0 {
                "\(count) from \(node) after \(Int(delay.inSeconds))"
            } else {
                nil
            }
        }
    }

    @Test(arguments: [(74, "", 0), (76, "", 1), (160, "", 2), (60, ", target: 50%", 1)])
    func `the other balancers stay below the target if one fails`(
        total: Int, target: String, launches: Int
    ) throws {
        var fixture = try settled("balancers: {max: 5\(target)}")
        fixture.connections = ["m1": total / 2, "m2": total / 2]
        fixture.run(10)
        #expect(fixture.takeActions() == (0..<launches).map { "launch:auto-b\($0 + 1)" })
        #expect(fixture.machine.balancers.wanted == 2 + launches)
    }

    @Test func `a launch names its metrics, and the maximum raises an alarm`() throws {
        var fixture = try settled("balancers: {max: 3}")
        fixture.connections = ["m1": 100, "m2": 100]
        fixture.run(3)
        #expect(
            fixture.performed.map(\.reason) == [
                "balancers 2 → 3: 200 connections, 75 a balancer + 1 balancer in reserve; needs 4, "
                    + "but balancers.max is 3"
            ])
        #expect(
            fixture.machine.report.raisedAlarms.map(\.text) == [
                "4 balancers are needed, but balancers.max is 3."
            ])
    }

    @Test func `a busy CPU adds a balancer long before the connections run out`() throws {
        var fixture = try settled(Self.section)
        fixture.connectionsMax = 20_000
        fixture.run(2)
        fixture.connectionCPU = 0.000_2
        fixture.connections = ["m1": 3_000, "m2": 3_000]
        fixture.run(130)
        #expect(fixture.takeActions() == ["launch:auto-b1"])
    }

    @Test func `without the section no balancer is launched`() throws {
        var fixture = try settled()
        fixture.connections = ["m1": 100, "m2": 100]
        fixture.run(10)
        fixture.kill("m1")
        fixture.kill("m2")
        fixture.run(10)
        #expect(fixture.takeActions() == [])
    }

    @Test func `a balancer is drained only when resolvers have forgotten it`() throws {
        var fixture = try settled(Self.section, Self.dns)
        fixture.connections = ["m1": 50, "m2": 50]
        fixture.run(5)
        #expect(fixture.published.last == ["198.18.0.1", "203.0.113.1", "203.0.113.2"])
        _ = fixture.takeActions()

        fixture.publicationFailure = "REFUSED"
        fixture.connections = ["m1": 40, "m2": 33]
        fixture.run(200)
        #expect(fixture.takeActions() == [])
        #expect(fixture.machine.report.alarms == [.scalerDNSFails])

        fixture.publicationFailure = nil
        while fixture.machine.report.alarms != [] { fixture.turn() }
        #expect(fixture.published.last == ["203.0.113.1", "203.0.113.2"])
        fixture.run(29)
        #expect(fixture.takeActions() == [])
        fixture.run(10)
        #expect(fixture.takeActions() == ["drain:auto-b1", "terminate:auto-b1"])
    }

    @Test func `the last balancer that answers stays, and so does the alarm`() throws {
        var fixture = try settled(Self.section, Self.dns)
        fixture.connections = ["m1": 50, "m2": 50]
        fixture.run(5)
        fixture.health = ["203.0.113.1": .refused, "203.0.113.2": .refused]
        fixture.run(15)
        _ = fixture.takeActions()
        fixture.connections = [:]
        fixture.run(200)
        #expect(fixture.takeActions() == [])
        #expect(fixture.published.last == ["198.18.0.1"])
        #expect(fixture.machine.report.alarms == [.scalerDNSFails])
        fixture.health = [:]
        fixture.run(60)
        #expect(fixture.takeActions() == ["drain:auto-b1", "terminate:auto-b1"])
    }

    @Test func `a balancer that an operator has drained is deleted only after the time to live`()
        throws
    {
        var fixture = try settled(
            "balancers: {min: 3, max: 3}", "dns: {command: publish, ttl: 90s}")
        fixture.run(10)
        _ = fixture.takeActions()
        fixture.change("auto-b1") { ($0.state, $0.isInView) = (.left, false) }
        fixture.run(88)
        #expect(fixture.takeActions() == ["launch:auto-b2"])
        fixture.run(10)
        #expect(fixture.takeActions() == ["terminate:auto-b1"])
    }

    @Test(arguments: [false, true])
    func `a shorter time to live counts only when the longer one is over`(restarts: Bool) throws {
        let section = "balancers: {min: 3, max: 3}"
        var fixture = try settled(section, "dns: {command: publish, ttl: 90s}")
        fixture.run(10)
        fixture.machine.reload(try testPolicy(more: "\(section)\ndns: {command: publish, ttl: 5s}"))
        fixture.change("auto-b1") { ($0.state, $0.isInView) = (.left, false) }
        fixture.run(4)
        if restarts {
            let former = fixture.machine
            fixture.machine = ScalerMachine(
                former.policy, settings: former.context.settings, at: fixture.now)
            fixture.machine.restore(try #require(ScalerState(decoding: former.state.encode())))
        }
        fixture.run(84)
        #expect(!fixture.takeActions().contains("terminate:auto-b1"))
        fixture.run(10)
        #expect(fixture.takeActions() == ["terminate:auto-b1"])
    }

    @Test(arguments: [HealthCheck.Answer.notReady, .refused, .silent])
    func `an address that fails its health check leaves the DNS until it passes`(
        answer: HealthCheck.Answer
    ) throws {
        var fixture = try settled(Self.dns)
        fixture.health["203.0.113.1"] = answer
        fixture.run(11)
        #expect(fixture.published.last == ["203.0.113.2"])
        let alarms = fixture.machine.report.raisedAlarms.map(\.text)
        #expect(alarms.contains { $0.contains("203.0.113.1 of m1") } == (answer != .notReady))
        fixture.health = [:]
        fixture.run(6)
        #expect(fixture.published.last == ["203.0.113.1", "203.0.113.2"])
    }

    @Test func `a family of addresses of which none passes stays in the DNS`() throws {
        let addresses = "{m1: [203.0.113.1, '2001:db8::1'], m2: [203.0.113.2, '2001:db8::2']}"
        var fixture = try settled("dns: {command: publish, addresses: \(addresses)}")
        fixture.health = [
            "203.0.113.1": .notReady, "203.0.113.2": .notReady, "2001:db8::1": .silent,
            "2001:db8::2": .silent,
        ]
        fixture.run(60)
        #expect(fixture.published.map(\.count) == [4])
        fixture.health["203.0.113.2"] = .silent
        fixture.run(6)
        #expect(fixture.published.last == ["2001:db8::1", "2001:db8::2", "203.0.113.1"])
    }

    @Test func `a scaler that reaches only its own machine withdraws no other`() throws {
        var fixture = try settled(Self.dns)
        fixture.addBalancer("m3", at: "203.0.113.3")
        fixture.change("m1") { $0.machine = "own" }
        fixture.cluster.ownMachine = "own"
        fixture.health = ["203.0.113.2": .silent, "203.0.113.3": .silent]
        fixture.run(30)
        #expect(fixture.published.last == ["203.0.113.1", "203.0.113.2", "203.0.113.3"])
        #expect(
            fixture.machine.report.raisedAlarms.first?.text.contains("only its own machine") == true
        )
        fixture.health["203.0.113.3"] = nil
        fixture.run(6)
        #expect(fixture.published.last == ["203.0.113.1", "203.0.113.3"])
    }

    @Test func `a successor without a witness publishes no address that was found dead`() throws {
        var first = try settled(Self.dns)
        first.addBalancer("m3", at: "203.0.113.3")
        first.health = ["203.0.113.2": .silent]
        first.run(30)
        var second = ScalerFixture(first.machine.policy, settings: first.machine.context.settings)
        second.cluster = first.cluster
        second.health = first.health
        second.change("m1") { $0.machine = "own" }
        second.cluster.ownMachine = "own"
        second.kill("m3")
        second.machine.restore(try #require(ScalerState(decoding: first.machine.state.encode())))
        second.run(30)
        #expect(Set(second.published) == [["203.0.113.1"]])
    }

    @Test func `a balancer that the list has lost keeps its address in the DNS`() throws {
        var fixture = try settled("balancers: {min: 3, max: 3}", Self.dns)
        fixture.listedHosts["auto-b1"] = "203.0.113.9"
        fixture.run(10)
        fixture.provisioned = [:]
        fixture.run(60)
        #expect(fixture.published.last == ["203.0.113.1", "203.0.113.2", "203.0.113.9"])
    }

    @Test func `a successor keeps the DNS right while the provider does not answer`() throws {
        var first = try settled(Self.section, Self.dns)
        first.listedHosts["auto-b1"] = "203.0.113.9"
        first.connections = ["m1": 50, "m2": 50]
        first.run(10)
        var second = ScalerFixture(first.machine.policy, settings: first.machine.context.settings)
        second.cluster = first.cluster
        second.listFailure = "503"
        second.machine.restore(try #require(ScalerState(decoding: first.machine.state.encode())))
        second.kill("m1")
        second.run(12)
        #expect(second.published == [["203.0.113.2", "203.0.113.9"]])
    }

    @Test func `the launch of a balancer is repeated until it succeeds, also if the node is ready`()
        throws
    {
        var fixture = try settled(Self.section)
        fixture.answer = .unfinished("the load balancer is busy")
        fixture.connections = ["m1": 50, "m2": 50]
        while fixture.performed.isEmpty { fixture.turn() }
        fixture.provisioned["auto-b1"] = fixture.now
        fixture.addBalancer("auto-b1", at: "198.18.0.1")
        fixture.answer = .accepted()
        fixture.becomesReady = false
        fixture.run(15)
        #expect(fixture.takeActions() == ["launch:auto-b1", "launch:auto-b1"])
        #expect(fixture.machine.balancers.roster.ready.count == 1)
    }

    @Test func `a dry run publishes nothing`() throws {
        #expect(try settled(Self.dns, mode: "dry-run").published == [])
    }

    @Test func `a dead balancer leaves the DNS with the mode off too, but the last one stays`()
        throws
    {
        var fixture = try settled(Self.dns, mode: "off")
        fixture.kill("m1")
        fixture.run(2)
        fixture.kill("m2")
        fixture.run(400)
        #expect(fixture.published == [["203.0.113.1", "203.0.113.2"], ["203.0.113.2"]])
    }

    @Test(arguments: [
        ("", ["203.0.113.1", "203.0.113.2"]),
        (", addresses: {m3: 203.0.113.3}", ["203.0.113.1", "203.0.113.2", "203.0.113.3"]),
        (", addresses: {m1: 10.0.0.1, m2: 10.0.0.2}", ["10.0.0.1", "10.0.0.2", "10.0.0.3"]),
        (
            ", addresses: {m1: 203.0.113.1, m3: 10.0.0.3}",
            ["10.0.0.3", "203.0.113.1", "203.0.113.2"]
        ),
    ])
    func `a private address is published only beside private ones of the operator`(
        addresses: String, expected: [String]
    ) throws {
        var fixture = try settled("dns: {command: publish\(addresses)}")
        fixture.addBalancer("m3", at: "10.0.0.3")
        fixture.run(2)
        #expect(fixture.published.last == expected)
        let alarms = fixture.machine.report.raisedAlarms.map(\.text)
        #expect(alarms.contains { $0.contains("lacks m3") } == addresses.isEmpty)
    }

    @Test func `overloaded balancers leave the DNS together, move players, and return`() throws {
        var fixture = try settled(Self.section, Self.dns)
        fixture.connections = ["m1": 90, "m2": 90]
        fixture.run(25)
        #expect(fixture.published.last == ["198.18.0.1", "198.18.0.2"])
        #expect(moves(&fixture) == [])
        fixture.run(15)
        #expect(moves(&fixture) == ["45 from m1 after 0", "45 from m2 after 0"])
        fixture.connections = ["m1": 45, "m2": 45, "auto-b1": 45, "auto-b2": 45]
        fixture.run(50)
        #expect(fixture.published.last?.count == 4)
        #expect(moves(&fixture) == [])
    }

    @Test func `a large balancer is not overloaded at the limit of a small one`() throws {
        var fixture = try settled(Self.section, Self.dns)
        fixture.otherConnectionsMax = ["m1": 1_000]
        fixture.connections = ["m1": 90]
        fixture.run(60)
        #expect(fixture.published.allSatisfy { $0.contains("203.0.113.1") })
        #expect(moves(&fixture) == [])
    }

    @Test func `without DNS an overloaded balancer gives its load balancer time to notice`() throws
    {
        var fixture = try settled(Self.section)
        fixture.connections = ["m1": 90, "m2": 30]
        fixture.run(5)
        #expect(moves(&fixture).map { $0.hasSuffix("from m1 after 30") } == [true])
    }

    @Test func `missing balancers raise the alarm of missing servers`() throws {
        var fixture = try settled(Self.section)
        fixture.answer = .refused("quota exceeded")
        fixture.kill("m2")
        fixture.run(5)
        let texts = fixture.machine.report.raisedAlarms.map(\.text)
        #expect(
            texts.first?.hasPrefix("Balancers: 1 ready, 2 wanted. A launch failed: quota") == true)
    }

    @Test func `removing the section removes the launched balancers, but not the last balancer`()
        throws
    {
        var fixture = try settled("balancers: {min: 4, max: 4}")
        fixture.kill("m1")
        fixture.kill("m2")
        fixture.run(10)
        fixture.machine.reload(try testPolicy())
        fixture.run(60)
        #expect(fixture.cluster.balancers.count { $0.state == .ready } == 1)
    }

    @Test func `an invitation outlasts a takeover, works once, and ends with its launch`() throws {
        var first = try settled(Self.section)
        first.becomesReady = false
        first.connections = ["m1": 80, "m2": 80]
        first.run(2)
        let tickets = first.machine.report.invited
        try #require(tickets.map(\.instance.name) == ["auto-b1", "auto-b2"])
        let isFirstValid = first.machine.redeem(tickets[0])

        var second = ScalerFixture(first.machine.policy, settings: first.machine.context.settings)
        second.cluster = first.cluster
        second.becomesReady = false
        second.connections = first.connections
        second.provisioned = first.provisioned
        second.machine.restore(try #require(ScalerState(decoding: first.machine.state.encode())))
        second.run(12)
        #expect(second.machine.report.invited == [tickets[1]])
        #expect(second.takeActions() == [])
        let isUsedValid = second.machine.redeem(tickets[0])
        second.run(25)
        let isGivenUpValid = second.machine.redeem(tickets[1])
        #expect(isFirstValid && !isUsedValid && !isGivenUpValid)
    }
}
