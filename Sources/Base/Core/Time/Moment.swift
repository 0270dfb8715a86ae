/// A point in real time, in milliseconds since 1970-01-01 UTC without leap seconds. The scaler uses
/// real time because schedules and daily patterns depend on it.
package struct Moment: InstantProtocol {
    package var milliseconds: Int64

    package init(milliseconds: Int64) {
        self.milliseconds = milliseconds
    }

    package init(seconds: Int64) {
        milliseconds = seconds * 1000
    }

    /// The time in whole seconds, rounded down.
    package var seconds: Int64 { floorDivide(milliseconds, 1000) }

    package static func < (one: Moment, other: Moment) -> Bool {
        one.milliseconds < other.milliseconds
    }

    package func advanced(by duration: Duration) -> Moment { self + duration }
    package func duration(to other: Moment) -> Duration { other - self }

    package static func - (later: Moment, earlier: Moment) -> Duration {
        .milliseconds(later.milliseconds - earlier.milliseconds)
    }

    package static func + (moment: Moment, span: Duration) -> Moment {
        Moment(milliseconds: moment.milliseconds + span.wholeMilliseconds)
    }

    package static func - (moment: Moment, span: Duration) -> Moment {
        Moment(milliseconds: moment.milliseconds - span.wholeMilliseconds)
    }
}
