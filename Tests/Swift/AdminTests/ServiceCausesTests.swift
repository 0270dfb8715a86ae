import Core
import JSON
import Link
import Testing

@testable import Admin
@testable import Monitoring
@testable import hokmd

@Suite struct ServiceCausesTests {
    /// The seconds with an alarm, if some of 100 resumes a second fail for a while.
    private func lockedOut(failing: Int, for seconds: Int) -> [Int] {
        var (activity, tracker) = (RecentActivity(), AlarmTracker<Instant>())
        return (0..<150).filter { second in
            let failed = second < seconds ? failing : 0
            activity.add(
                Counts([.resumesDone: 100 - failed, .resumesFailed: failed]),
                uptime: .seconds(second), at: second)
            let causes = ServiceCauses(resumes: activity.resumes, now: 0).all
            return tracker.update(causes, at: .origin + .seconds(second))
                .contains { $0.name == "players_locked_out" && $0.severity == .critical }
        }
    }

    @Test func `players are locked out when over 5 percent of resumes fail for a minute`() {
        #expect(lockedOut(failing: 6, for: 100) == Array(60...103))
        #expect(lockedOut(failing: 5, for: 150) == [])
        #expect(lockedOut(failing: 100, for: 10) == [])
        #expect(ServiceCauses(now: 0).all == [])
    }

    @Test func `server errors are critical above 5 percent, until a minute after the last`() {
        func seconds(errors: Int, served: Int) -> [Int] {
            var activity = RecentActivity()
            return (0..<100).filter { second in
                let counts = Counts([
                    .serverErrors: errors, .answersMissed: errors, .answeredInTime: served,
                ])
                activity.add(
                    second == 0 ? counts : Counts(), uptime: .seconds(second), at: second)
                return ServiceCauses(lastMinute: activity.lastMinute, now: 0).all
                    .contains { $0.alarm.name == "server_errors" && $0.alarm.severity == .critical }
            }
        }
        #expect(seconds(errors: 60, served: 940) == Array(0..<60))
        #expect(seconds(errors: 50, served: 950) == [])
        #expect(seconds(errors: 9, served: 0) == [])
    }

    @Test func `slow answers are an alarm after a minute, which names the server`() {
        #expect(ServiceCauses(slowest: ("s2", 0.2), now: 0).all == [])
        let causes = ServiceCauses(slowest: ("s2", 0.25), now: 0).all
        var tracker = AlarmTracker<Instant>()
        #expect(tracker.update(causes, at: .origin + .zero) == [])
        let alarm = tracker.update(causes, at: .origin + .seconds(60)).first
        #expect(alarm?.node == "s2" && alarm?.todo == AlarmKind.answersSlow.todo)
        #expect(alarm?.summary == "One move in a hundred on s2 takes 250 ms or longer.")
    }

    @Test func `a switched policy is an info with its author, age and end`() {
        let override = ScalerMetrics.Override(policy: "p", by: "ops", since: 0, until: 7_200_000)
        var tracker = AlarmTracker<Instant>()
        let text = "ops switched the policy to p, until 1970-01-01 02:00 UTC."
        #expect(
            tracker.update(ServiceCauses(override: override, now: 9_000).all, at: .origin + .zero)
                == [Alarm("policy_overridden", .info, text, ageSeconds: 9)])
    }

    @Test func `the last alarm is one that ended, and never an info`() {
        let (info, warning) = (Alarm("i", .info, ""), Alarm("w", .warning, "", ageSeconds: 4))
        #expect(EndedAlarm(before: [info, warning], after: [warning], now: 0) == nil)
        let ended = EndedAlarm(before: [info, warning], after: [], now: 5_000_000_000)
        let expected = #"{"name":"w","since":"1970-01-01T00:00:01.000Z","seconds":4}"#
        #expect(String(decoding: ended.encodedJSON, as: UTF8.self) == expected)
    }
}
