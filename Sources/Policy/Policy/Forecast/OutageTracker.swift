internal import Core

/// Tracks the demand that disappeared suddenly and will probably return.
///
/// An outage begins when the collapse guard becomes active, or with a smaller drop that neither
/// noise nor the trend explains. At first the whole earlier demand is held. If the players stay
/// away for longer, as during maintenance, a reserve for the beginning of their return remains.
struct OutageTracker: Equatable, Sendable {
    /// The demand before the drop, while all of it is expected back at any moment.
    private var hold: Expectation?
    /// The demand before the first drop, until most of it is back.
    private var absence: Expectation?
    /// The measured demand at the end of the last minutes.
    private var levels: [Double] = []
    /// A demand below this value is a sudden drop.
    private var threshold = 0.0
    private var yesterday = Double.infinity

    private struct Expectation: Equatable, Sendable {
        let demand: Double
        let since: Moment
    }

    /// A drop is sudden if it exceeds so many standard deviations within so many minutes.
    private static let dropDeviations = 4.0
    private static let dropMinutes = 10
    /// The longest outage for which a reserve is kept.
    private static let absenceMax = Duration.seconds(6 * 3600)
    /// The outage is over when this fraction of the demand is back.
    private static let returnedShare = 0.8
    /// After a long outage the players are assumed to return evenly within this many minutes.
    private static let returnMinutes = 15.0

    var heldDemand: Double? { hold?.demand }

    /// The demand after the return. Players who were also absent at this time yesterday are not
    /// expected: it is night by now, or the drop was the end of an event.
    private var expectedDemand: Double { min(absence?.demand ?? 0, yesterday) }

    /// - Parameter holdTime: how long the demand is held after a drop that is too small for the
    ///   collapse guard; `nil` to ignore such drops.
    mutating func observe(_ value: Double, at now: Moment, isCollapsed: Bool, holdTime: Duration?) {
        // If the clock was set back to before the outage, the outage ends.
        if let absence, now < absence.since || now - absence.since > Self.absenceMax {
            self.absence = nil
        }
        if let hold {
            let isOver = now < hold.since || now - hold.since >= (holdTime ?? .zero)
            if !isCollapsed, isOver || value >= hold.demand { self.hold = nil }
        } else if isCollapsed || (value < threshold && (holdTime ?? .zero) > .zero) {
            hold = Expectation(demand: levels.max() ?? value, since: now)
            absence = absence ?? hold
            forgetLevels()
        }
        if hold == nil, value >= expectedDemand * Self.returnedShare { absence = nil }
    }

    /// Handles the end of a minute.
    ///
    /// - Parameter yesterday: the demand a day ago, if it is known.
    mutating func close(level: Double, yesterday: Double?, recent: RecentDemand) {
        self.yesterday = yesterday ?? .infinity
        if levels.count == Self.dropMinutes { levels.removeFirst() }
        levels.append(level)
        let minutes = Double(Self.dropMinutes)
        let decline = min(recent.slopes.last ?? 0, 0) * minutes
        threshold =
            (levels.max() ?? level) + decline
            - Self.dropDeviations * recent.deviation(minutes: minutes)
    }

    /// Prevents a comparison with the last minutes, for example because a gap follows them.
    mutating func forgetLevels() {
        levels.removeAll(keepingCapacity: true)
        threshold = 0
    }

    /// Returns the demand after some minutes if the missing players begin to return now.
    func demand(from present: Double, after minutes: Int) -> Double {
        present + max(expectedDemand - present, 0) * min(Double(minutes) / Self.returnMinutes, 1)
    }
}
