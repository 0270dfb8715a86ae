internal import Core

/// A date and a time of day in the local time of some zone. The caller knows the zone.
package struct CivilTime: Hashable, Sendable {
    package var year: Int
    /// 1…12.
    package var month: Int
    /// 1…31.
    package var day: Int
    package var hour = 0
    package var minute = 0
    package var second = 0
}

extension CivilTime {
    /// Creates a local time from the seconds since 1970-01-01 00:00 in the same local time.
    package init(wallSeconds: Int64) {
        let days = floorDivide(wallSeconds, 86_400)
        let rest = Int(wallSeconds - days * 86_400)
        (year, month, day) = Gregorian.date(ofDay: Int(days))
        hour = rest / 3600
        minute = rest / 60 % 60
        second = rest % 60
    }

    package var wallSeconds: Int64 {
        Int64(Gregorian.dayNumber(year: year, month: month, day: day)) * 86_400
            + Int64(hour * 3600 + minute * 60 + second)
    }
}

extension Moment {
    /// Parses a time such as `2027-07-18T18:00:00Z`, or with another offset from UTC as in
    /// `2027-07-18T21:30+03:30`. The seconds and the offset are optional, and a space may replace
    /// the `T`.
    package init?(text: some StringProtocol) {
        guard let time = TimeText(text), time.form == .yearFirst, time.millisecondsOfDay != nil,
            let moment = time.moment(.monthFirst)
        else { return nil }
        self = moment
    }

    /// The time in UTC, with milliseconds if there are any.
    package var text: String { RFC3339.text(milliseconds: milliseconds, omitsZeroFraction: true) }
}
