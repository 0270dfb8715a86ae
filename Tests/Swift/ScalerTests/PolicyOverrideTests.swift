import Calls
import Core
import Link
import Policy
import Testing

@testable import Scaler

@Suite struct PolicyOverrideTests {
    private var fixture: ScalerFixture

    init() throws {
        fixture = ScalerFixture(try pricedPolicy())
        fixture.run(2)
        let until = (monday + .seconds(60)).milliseconds
        fixture.machine.refusal(ofSwitch: ["policy": "busy", "until": "\(until)", "by": "ops"])
        fixture.run(2)
    }

    @Test func `a switch to a policy beyond the limits is refused with the reason`() throws {
        let text = """
            {apiVersion: hokmd/v1, kind: ScalingPolicy, policy: calm, limits: {max: 3},
             capacity: {playersPerInstance: 100}, policies: {calm: {fixed: 2}, busy: {fixed: 4}}}
            """
        var fixture = ScalerFixture(
            try ScalingPolicy(Array(text.utf8).span, file: "p") { _ in nil })
        fixture.run(2)
        let answer = fixture.machine.refusal(ofSwitch: ["policy": "busy"])
        #expect(answer?.reason.contains("4 is not between 2 and 3") == true)
    }

    @Test mutating func `an override decides until its time is over`() {
        fixture.run(55)
        #expect(fixture.machine.servers.ready == 4)
        fixture.run(2)
        #expect(fixture.machine.servers.ready == 2 && fixture.machine.state.override == nil)
    }

    @Test mutating func `an operator can choose a buffer and go back to the file`() {
        for (parameters, active) in [(["policy": "buffer:10"], "buffer:10"), ([:], "calm")] {
            fixture.machine.refusal(ofSwitch: parameters)
            fixture.run(1)
            #expect(fixture.machine.policy.active == active)
        }
    }

    @Test mutating func `an edit ends an override, and a reload of the same file does not`() throws
    {
        for (currency, active) in [("EUR", "busy"), ("USD", "calm")] {
            fixture.machine.reload(try pricedPolicy(currency: currency))
            fixture.run(1)
            #expect(fixture.machine.policy.active == active)
        }
    }

    @Test(arguments: [("calm", "busy"), ("lavish", "lavish")])
    func `the next scaler keeps the override unless its file selects another policy`(
        file: String, active: String
    ) throws {
        var next = ScalerFixture(try pricedPolicy(active: file))
        next.machine.restore(try #require(ScalerState(decoding: fixture.machine.state.encode())))
        next.run(1)
        #expect(next.machine.policy.active == active)
    }

    @Test mutating func `an invalid switch changes nothing`() throws {
        var standby = ScalerMachine(try pricedPolicy(), at: monday)
        let answers = [
            fixture.machine.refusal(ofSwitch: ["policy": "buffer:11"]),
            fixture.machine.refusal(ofSwitch: ["policy": "lavish", "until": "5"]),
            fixture.machine.refusal(ofSwitch: ["policy": "lavish", "until": "soon"]),
            standby.refusal(ofSwitch: ["policy": "lavish"]),
        ]
        #expect(answers.map { $0?.code } == [.notFound, .invalid, .invalid, .unavailable])
        #expect(fixture.machine.state.override?.policy == "busy")
    }
}

extension ScalerMachine {
    /// Switches the policy, and returns nil if that is accepted.
    @discardableResult
    mutating func refusal(ofSwitch texts: [String: String]) -> AdminRefusal? {
        do throws(AdminRefusal) {
            _ = try switchPolicy(SelectPolicy(texts: texts))
            return nil
        } catch { return error }
    }
}
