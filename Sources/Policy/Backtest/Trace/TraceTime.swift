internal import Core
internal import Policy
internal import YAML

/// Parses the times of samples.
struct TraceTime {
    /// Used for dates that do not show whether the day or the month comes first.
    let order: DateOrder
    /// Whether numbers such as 46093 are a spreadsheet's days, and not seconds.
    let hasDayNumbers: Bool

    /// Numbers from this value on are times since 1970 in some unit. In seconds it is March 1973.
    static let epochSecondsMin = 1e8
    private static let secondsMax: Int64 = 32_503_680_000
    /// The years 1970 to 2099 in a spreadsheet, which counts days from 30 December 1899.
    private static let dayNumbers = 25_569.0..<73_051.0

    func moment(_ text: String) -> Moment? {
        (hasDayNumbers ? Self.dayNumber(text) : nil) ?? Self.sinceEpoch(text)
            ?? Self.date(text)?.moment(order)
    }

    /// Whether the text has the form of a time.
    static func isTime(_ text: String) -> Bool {
        sinceEpoch(text) != nil || date(text) != nil || dayNumber(text) != nil
    }

    static func date(_ text: String) -> TimeText? {
        if let time = TimeText(text) { return time }
        guard text.utf8.contains(where: { !isDigit($0) && $0 != UInt8(ascii: ".") }) else {
            return nil
        }
        return WrittenDate.numeric(text).flatMap { TimeText($0) }
    }

    /// Parses a spreadsheet's day number, to the second: `46093.8333`, or from two columns
    /// `46093 0.8333` and `46093 20:00`.
    static func dayNumber(_ text: String) -> Moment? {
        func number(_ text: Substring) -> Double? {
            guard text.utf8.allSatisfy({ isDigit($0) || ".,".utf8.contains($0) }) else {
                return nil
            }
            return Double(String(text.map { $0 == "," ? "." : $0 }))
        }
        let parts = text.split(separator: " ", maxSplits: 1)
        guard let days = parts.first.flatMap(number), dayNumbers.contains(days) else { return nil }
        var seconds = (days - dayNumbers.lowerBound) * 86_400
        if parts.count == 2 {
            if let fraction = number(parts[1]), fraction < 1 {
                seconds += fraction * 86_400
            } else if let clock = TimeText("1970-01-01 \(parts[1])")?.moment(.monthFirst) {
                seconds += Double(clock.seconds)
            } else {
                return nil
            }
        }
        return Moment(milliseconds: Int64(seconds.rounded()) * 1000)
    }

    /// Parses a time since 1970 in seconds, milliseconds, microseconds or nanoseconds. The size of
    /// the number shows the unit, because a current time in one unit would be after the year 3000
    /// in the next larger one. Returns `nil` for anything else.
    static func sinceEpoch(_ text: String) -> Moment? {
        let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
        guard (1...2).contains(parts.count),
            parts.allSatisfy({ (1...19).contains($0.utf8.count) && $0.utf8.allSatisfy(isDigit) }),
            let whole = Int64(parts[0])
        else { return nil }
        var scale: Int64 = 1
        while whole / scale > secondsMax { scale *= 1000 }
        guard scale <= 1_000_000_000 else { return nil }
        if parts.count == 2 {
            // A spreadsheet's date number, such as 44200.725, is not a time since 1970.
            guard scale == 1, Double(whole) >= epochSecondsMin else { return nil }
            let digits = (parts[1] + "00").prefix(3)
            return Moment(milliseconds: whole * 1000 + (Int64(digits) ?? 0))
        }
        return Moment(
            milliseconds: scale == 1 ? whole * 1000 : whole / (scale / 1000))
    }

    /// Explains to the operator why a text is not a valid time.
    static func problem(_ text: String) -> String {
        let form = "such as 2021-01-04 17:25:22 or 1609781122"
        let cause =
            if let year = date(text)?.year, year < 1900 {
                ": export the dates in the Gregorian calendar"
            } else if Double(text) == nil {
                ""
            } else if text.utf8.contains(where: { $0 | 0x20 == UInt8(ascii: "e") }) {
                ": a spreadsheet has shortened this number"
            } else if dayNumber(text) != nil {
                ": it looks like a spreadsheet's day number, unlike other lines"
            } else {
                ": it is out of range"
            }
        return "\(quoted(text)) is no time \(form)\(cause)"
    }

    private static func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }
}
