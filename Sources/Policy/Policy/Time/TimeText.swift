package import Core

/// A parsed date with an optional time of day, in common formats: `2021-01-04T17:25:22.123+03:30`,
/// `04.01.2021 17:25`, `1/4/2021 5:25 PM`. If the text does not show which number is the day, the
/// caller decides.
package struct TimeText: Equatable {
    /// The two numbers other than the year, in the order of the text.
    package let first: Int
    package let second: Int
    package let year: Int
    package let form: Form
    /// The time of day; `nil` if the text has none.
    let millisecondsOfDay: Int64?
    /// The offset in seconds east of UTC; `nil` if the text has none.
    let offset: Int?

    package var isDateOnly: Bool { millisecondsOfDay == nil }

    package enum Form: Equatable {
        /// The year comes first, followed by month and day.
        case yearFirst
        /// The day comes first, because the numbers are separated by points.
        case dayFirst
        /// The numbers are separated by `/` or `-`, so the day or the month may come first,
        /// depending on the country.
        case open
    }

    package init?(_ text: some StringProtocol) {
        guard text.utf8.count <= Self.bytesMax else { return nil }
        var scanner = DigitScanner(text)
        guard let one = scanner.number(1...4), let separator = scanner.any(of: "-/."),
            let two = scanner.number(1...2), scanner.consume(separator),
            let three = scanner.number(1...4)
        else { return nil }
        switch (one.digits, three.digits) {
        case (4, 1...2):
            year = one.value
            first = two.value
            second = three.value
            form = .yearFirst
        case (1...2, 4), (1...2, 2):
            first = one.value
            second = two.value
            year = three.digits == 2 ? 2000 + three.value : three.value
            form = separator == UInt8(ascii: ".") ? .dayFirst : .open
        default: return nil
        }
        _ = scanner.consume(UInt8(ascii: ","))
        let hasTime = scanner.any(of: "Tt ") != nil
        millisecondsOfDay = hasTime ? scanner.timeOfDay() : nil
        guard (millisecondsOfDay != nil) == hasTime, let zone = scanner.zone(), scanner.isAtEnd
        else { return nil }
        offset = zone
    }

    /// Returns the time, or `nil` if the date does not exist. `order` is used only if the text does
    /// not show the order.
    package func moment(_ order: DateOrder) -> Moment? {
        let isMonthFirst = form == .yearFirst || form == .open && order == .monthFirst
        let (month, day) = isMonthFirst ? (first, second) : (second, first)
        guard (1900...2999).contains(year), (1...12).contains(month),
            (1...Gregorian.daysInMonth(month, year: year)).contains(day)
        else { return nil }
        let midnight = Moment(seconds: CivilTime(year: year, month: month, day: day).wallSeconds)
        return Moment(
            milliseconds: midnight.milliseconds + (millisecondsOfDay ?? 0)
                - Int64(offset ?? 0) * 1000)
    }

    /// The length of the longest format, which is Go's: nanoseconds, an offset and `UTC`.
    private static let bytesMax = 48
}

/// Reads numbers and separators from the start of a text.
private struct DigitScanner {
    private let bytes: [UInt8]
    private var position = 0

    init(_ text: some StringProtocol) { bytes = Array(text.utf8) }

    var isAtEnd: Bool { position == bytes.count }
    private var next: UInt8? { isAtEnd ? nil : bytes[position] }

    mutating func number(_ length: ClosedRange<Int>) -> (value: Int, digits: Int)? {
        let digits = bytes[position...].prefix { (0x30...0x39).contains($0) }
        guard length.contains(digits.count) else { return nil }
        position += digits.count
        return (digits.reduce(0) { $0 * 10 + Int($1 & 0x0F) }, digits.count)
    }

    mutating func consume(_ byte: UInt8) -> Bool {
        guard next == byte else { return false }
        position += 1
        return true
    }

    mutating func any(of marks: String) -> UInt8? {
        guard let next, marks.utf8.contains(next) else { return nil }
        position += 1
        return next
    }

    private mutating func word(_ word: String) -> Bool {
        let rest = bytes[position...].prefix(word.utf8.count)
        guard rest.elementsEqual(word.utf8, by: { $0 & 0xDF == $1 }) else { return false }
        position += word.utf8.count
        return true
    }

    /// Reads a time of day and returns the milliseconds since midnight.
    mutating func timeOfDay() -> Int64? {
        _ = consume(UInt8(ascii: " "))
        guard var hour = number(1...2)?.value, consume(UInt8(ascii: ":")),
            let minute = number(2...2)?.value
        else { return nil }
        var second = 0
        var milliseconds = 0
        if consume(UInt8(ascii: ":")) {
            guard let value = number(2...2)?.value else { return nil }
            second = value
            if any(of: ".,") != nil {
                guard let fraction = number(1...9) else { return nil }
                let scale = (0..<fraction.digits).reduce(1) { product, _ in product * 10 }
                milliseconds = fraction.value * 1000 / scale
            }
        }
        let start = position
        _ = consume(UInt8(ascii: " "))
        let isMorning = word("AM")
        let isAfternoon = word("PM")
        if isMorning || isAfternoon {
            guard (1...12).contains(hour) else { return nil }
            hour = hour % 12 + (isAfternoon ? 12 : 0)
        } else {
            position = start
        }
        guard hour < 24, minute < 60, second < 60 else { return nil }
        return Int64((hour * 3600 + minute * 60 + second) * 1000 + milliseconds)
    }

    /// Reads a time zone and returns the seconds east of UTC. Returns `.some(nil)` if the text ends
    /// without a zone, and `nil` if the text is invalid.
    mutating func zone() -> Int?? {
        if isAtEnd { return .some(nil) }
        _ = consume(UInt8(ascii: " "))
        if word("UTC") || word("GMT") || word("Z") { return 0 }
        guard let sign = any(of: "+-"), let hours = number(2...4) else { return nil }
        var hour = hours.value
        var minute = 0
        if hours.digits == 4 {
            hour = hours.value / 100
            minute = hours.value % 100
        } else if consume(UInt8(ascii: ":")) {
            guard let value = number(2...2)?.value else { return nil }
            minute = value
        }
        if consume(UInt8(ascii: " ")), !word("UTC") { return nil }
        guard hours.digits != 3, hour <= 18, minute < 60 else { return nil }
        return (hour * 3600 + minute * 60) * (sign == UInt8(ascii: "-") ? -1 : 1)
    }
}

/// The order of day and month in dates that end with the year.
package enum DateOrder: String, CaseIterable, Sendable {
    case dayFirst = "dmy"
    case monthFirst = "mdy"
}
