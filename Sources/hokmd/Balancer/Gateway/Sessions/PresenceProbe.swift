internal import Core

/// Notices a client that has vanished without closing its socket, such as a laptop that was shut.
/// The other players should not wait until the socket times out.
///
/// A Ping that leaves with another frame costs no packet. So with intervals of 2 s, it may leave after 4 s of
/// silence, and must after 6.5 s. The report follows after 10 s, which leaves a bad link a stall of 3.5 s.
struct PresenceProbe {
    enum Step {
        case wait
        case ping
        /// Tell the room that the client is silent.
        case report
        /// Tell the room that the client answers again.
        case retract
    }

    private enum State {
        case listening
        case pinged
        /// The last interval has a deadline of its own. So a gateway that was stalled reads the answer first.
        case overdue
    }

    /// A time in twentieths of the interval, which are tenths of a second by default.
    private struct Span {
        let units: Int64

        static let earliestPing = Span(units: 40)
        static let latestPing = Span(units: 65)
        static let answerDue = Span(units: 80)
        /// What a client gets for its answer if the Ping has left late.
        static let answerMin = Span(units: 15)
        static let grace = Span(units: 20)
    }

    /// In nanoseconds.
    private let unit: Int64
    private var state = State.listening
    private var lastActivity: Instant
    /// Whether the room's latest information is that the client is silent.
    private var hasReported = false
    private(set) var deadline = Instant.never

    init(interval: Duration, now: Instant) {
        unit = interval.nanoseconds / 20
        lastActivity = now
        deadline = time(.latestPing, after: now)
    }

    /// Returns whether a frame that is written now must take a Ping along.
    mutating func pingsEarly(activity: Instant, now: Instant) -> Bool {
        record(activity)
        guard state == .listening, now >= time(.earliestPing, after: lastActivity) else {
            return false
        }
        awaitAnswer(now: now)
        return true
    }

    /// - Parameter activity: when the latest bytes of the client arrived.
    mutating func tick(activity: Instant, now: Instant) -> Step {
        record(activity)
        guard deadline <= now else { return .wait }
        if state != .overdue, exchange(&hasReported, with: false) {
            deadline = time(.latestPing, after: lastActivity)
            return .retract
        }
        guard state != .listening else {
            awaitAnswer(now: now)
            return .ping
        }
        deadline = time(.grace, after: now)
        guard exchange(&state, with: .overdue) == .overdue else { return .wait }
        hasReported = true
        return .report
    }

    mutating func record(_ activity: Instant) {
        guard activity > lastActivity else { return }
        state = .listening
        lastActivity = activity
        deadline = hasReported ? activity : time(.latestPing, after: activity)
    }

    private mutating func awaitAnswer(now: Instant) {
        state = .pinged
        deadline = max(time(.answerDue, after: lastActivity), time(.answerMin, after: now))
    }

    private func time(_ span: Span, after start: Instant) -> Instant {
        Instant(nanoseconds: start.nanoseconds + span.units * unit)
    }
}
