/// Converts between dates and days since 1970-01-01, in the proleptic Gregorian calendar (H.
/// Hinnant, "chrono-compatible low-level date algorithms"). Months and days count from 1.
package enum Gregorian {
    package static func dayNumber(year: Int, month: Int, day: Int) -> Int {
        let year = month <= 2 ? year - 1 : year
        let era = (year >= 0 ? year : year - 399) / 400
        let yearOfEra = year - era * 400
        let dayOfYear = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1
        return era * 146_097 + yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear
            - 719_468
    }

    package static func date(ofDay number: Int) -> (year: Int, month: Int, day: Int) {
        let shifted = number + 719_468
        let era = (shifted >= 0 ? shifted : shifted - 146_096) / 146_097
        let dayOfEra = shifted - era * 146_097
        let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let shiftedMonth = (5 * dayOfYear + 2) / 153
        let month = shiftedMonth < 10 ? shiftedMonth + 3 : shiftedMonth - 9
        return (
            yearOfEra + era * 400 + (month <= 2 ? 1 : 0), month,
            dayOfYear - (153 * shiftedMonth + 2) / 5 + 1
        )
    }

    /// The day of the week; 0 is Sunday.
    package static func weekday(ofDay day: Int) -> Int {
        let rest = (day + 4) % 7
        return rest < 0 ? rest + 7 : rest
    }

    package static func daysInMonth(_ month: Int, year: Int) -> Int {
        let next = month == 12 ? (year + 1, 1) : (year, month + 1)
        return dayNumber(year: next.0, month: next.1, day: 1)
            - dayNumber(year: year, month: month, day: 1)
    }

    /// The day of a time in seconds since 1970, and its time of day as `08:30:00`.
    fileprivate static func split(_ seconds: Int64) -> (day: Int, time: String) {
        let day = floorDivide(seconds, 86_400)
        let rest = seconds - day * 86_400
        let hour = (rest / 3600).zeroPadded(to: 2)
        let minute = (rest / 60 % 60).zeroPadded(to: 2)
        return (Int(day), "\(hour):\(minute):\((rest % 60).zeroPadded(to: 2))")
    }
}

/// Formats times since 1970 in UTC, as `2026-11-24T08:30:00.250Z` (RFC 3339).
package enum RFC3339 {
    package static func text(nanoseconds: Int64) -> String {
        text(milliseconds: floorDivide(nanoseconds, 1_000_000))
    }

    /// The form of all times that a site gets.
    package static func text(seconds: UInt64) -> String {
        text(milliseconds: Int64(seconds) * 1_000, omitsZeroFraction: true)
    }

    /// - Parameter omitsZeroFraction: whether a whole second is written without `.000`.
    package static func text(milliseconds: Int64, omitsZeroFraction: Bool = false) -> String {
        let seconds = floorDivide(milliseconds, 1_000)
        let rest = milliseconds - seconds * 1_000
        let fraction = rest == 0 && omitsZeroFraction ? "" : ".\(rest.zeroPadded(to: 3))"
        let (number, time) = Gregorian.split(seconds)
        let (year, month, day) = Gregorian.date(ofDay: number)
        return "\(year.zeroPadded(to: 4))-\(month.zeroPadded(to: 2))-\(day.zeroPadded(to: 2))"
            + "T\(time)\(fraction)Z"
    }
}

/// Formats times since 1970 as `Sun, 06 Nov 1994 08:49:37 GMT` (RFC 9110 section 5.6.7).
package enum HTTPDate {
    private static let weekdays = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"]
    private static let months = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ]

    package static func text(seconds: Int64) -> String {
        let (number, time) = Gregorian.split(seconds)
        let (year, month, day) = Gregorian.date(ofDay: number)
        let weekday = weekdays[Gregorian.weekday(ofDay: number)]
        return "\(weekday), \(day.zeroPadded(to: 2)) \(months[month - 1]) \(year) \(time) GMT"
    }
}

/// Divides by a positive number and rounds down, which times before 1970 need.
@inlinable
package func floorDivide(_ value: Int64, _ divisor: Int64) -> Int64 {
    let (quotient, rest) = value.quotientAndRemainder(dividingBy: divisor)
    return rest < 0 ? quotient - 1 : quotient
}
