import Scaler
import Testing

@testable import hokmd

@Suite struct RolloutScreenTests {
    @Test func `a running rollout shows its step and both versions`() throws {
        let answer = """
            {"strategy":"rolling","rollout":{"id":1,"version":"0.3.0","from":null,"strategy":"canary","phase":"observing",
             "active":true,"paused":true,"text":"compares","by":"ops","started_at":"2027-03-01T12:00:00Z",
             "step":1,"steps":3,"share":0.05,"unmanaged":["s1"],"failed":false,"since":"2027-03-01T12:01:00Z",
             "old":{"servers":4,"starting":0,"rooms":57,"requests":9000,"errors":0,"crashes":0,"response_seconds":0.00123},
             "new":{"servers":1,"starting":1,"rooms":3,"requests":0,"errors":2,"crashes":0,"response_seconds":null}}}
            """
        let screen = RolloutScreen(
            report: try RolloutReport(json: Array(answer.utf8)),
            style: TerminalStyle(hasColour: false))
        let expected = """
            Rollout from the default version to 0.3.0, canary, started 2027-03-01T12:00:00Z by ops
            observing, paused: compares
            Step 1 of 3: 5% of new rooms go to the new version.
            Not launched by the scaler, so not replaced: s1

            VERSION  SERVERS  STARTING  ROOMS  REQUESTS  ERRORS  CRASHES  RESPONSE
            default        4         0     57      9000       0        0    1.2 ms
            0.3.0          1         1      3         0       2        0         -
            """
        #expect(screen.lines.joined(separator: "\n") == expected)
    }
}
