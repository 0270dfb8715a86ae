import Policy
import Testing

@testable import Scaler

@Suite struct StartTimeTests {
    @Test func `the first slow starts are awaited, measured and passed to the policy`() throws {
        let text = """
            apiVersion: hokmd/v1
            kind: ScalingPolicy
            policy: two
            capacity: {playersPerInstance: 50, startTime: auto}
            policies: {two: {fixed: 2}}
            provisioner: {type: kubernetes}
            """
        var fixture = ScalerFixture(
            try ScalingPolicy(Array(text.utf8).span, file: "p", zone: { _ in nil }))
        fixture.becomesReady = false
        fixture.run(300)
        #expect(fixture.performed.map(\.id.kind) == [.launch, .launch])
        for name in fixture.provisioned.keys.sorted() { fixture.serve(name) }
        fixture.run(120)
        let times = fixture.all.compactMap { effect -> Duration? in
            guard case .keep(let minute) = effect else { return nil }
            return minute.metrics.startTime
        }
        #expect((Duration.seconds(270)...Duration.seconds(301)).contains(try #require(times.last)))
    }
}
