import Core
import JSON
import Testing

@testable import Admin
@testable import Monitoring
@testable import Scaler
@testable import hokmd

@Suite struct AlarmTrackerTests {
    @Test func `an alarm is active from the first sight of its cause until the cause ends`() {
        var standing = AlarmTracker<Instant>()
        let cause = AlarmCause(.nodeFailed, "s1 failed")
        let first = standing.update([cause], at: .origin + .seconds(10))
        #expect(first == [Alarm("node_failed", .warning, "s1 failed", ageSeconds: 0)])
        let later = standing.update([.init(.nodeFailed, "s1, s2")], at: .origin + .seconds(85))
        #expect(later == [Alarm("node_failed", .warning, "s1, s2", ageSeconds: 75)])
        #expect(standing.update([], at: .origin + .seconds(90)) == [])
        #expect(standing.update([cause], at: .origin + .seconds(100)).first?.ageSeconds == 0)
    }

    @Test func `an alarm with a delay is not raised before it`() {
        var standing = AlarmTracker<Instant>()
        let cause = AlarmCause(.noScaler, "none")
        #expect(standing.update([cause], at: .origin + .seconds(1)) == [])
        #expect(standing.update([cause], at: .origin + .seconds(30)) == [])
        #expect(standing.update([cause], at: .origin + .seconds(31)).first?.ageSeconds == 30)
    }

    @Test func `other nodes' alarms keep their age, or have one where the node does not tell it`() {
        var standing = AlarmTracker<Instant>()
        let told = Alarm("audit_not_writable", .critical, "no space", ageSeconds: 900)
        let untold = Alarm("audit_not_writable", .critical, "no space")
        let causes = [
            AlarmCause(told, on: "s1"), AlarmCause(untold, on: "s2"),
        ]
        _ = standing.update(causes, at: .origin + .seconds(5))
        let alarms = standing.update(causes, at: .origin + .seconds(8))
        #expect(alarms.map(\.ageSeconds) == [900, 3])
        #expect(alarms.map(\.text) == ["s1: no space", "s2: no space"])
    }

    @Test func `an alarm's report has its age and its start time`() throws {
        let report = Alarm("no_quorum", .critical, "text", ageSeconds: 60)
        let value = try JSONValue.parse(report.reported(at: 61_000_000_000).encodedJSON)
        #expect(value["name"] == "no_quorum" && value["severity"] == "critical")
        #expect(value["age_seconds"] == 60 && value["since"] == "1970-01-01T00:00:01.000Z")
        let ageless = try JSONValue.parse(
            Alarm("new", .warning, "text").reported(at: 0).encodedJSON)
        #expect(ageless["since"] == .null && ageless["age_seconds"] == .null)
    }

    @Test func `every alarm has one definition`() {
        #expect(
            AlarmDefinition.all.map(\.kind.rawValue).sorted()
                == AlarmKind.allCases.map(\.rawValue).sorted())
    }

    @Test func `an alarm outlasts its cause by the time that the cause names`() {
        var tracker = AlarmTracker<Instant>()
        var cause = AlarmCause(.scalerAtMaximum, "text")
        cause.endsAfter = .seconds(60)
        tracker.update([cause], at: .origin)
        var stopped = tracker
        #expect(stopped.update([], at: .origin + .seconds(1), endsAtOnce: true).isEmpty)
        #expect(tracker.update([], at: .origin + .seconds(59)).map(\.ageSeconds) == [59])
        #expect(tracker.update([], at: .origin + .seconds(60)).isEmpty)
    }
}
