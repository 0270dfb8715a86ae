import YAML

/// Parses the times of samples.
enum TraceTime {
    /// Numbers from this value on are times since 1970 in some unit. In seconds it is March 1973.
    static let epochSecondsMin = 1e8
    private static let secondsMax: Int64 = 32_503_680_000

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
        guard let number = Double(text) else { return "\(quoted(text)) is no time \(form)" }
        let cause =
            text.utf8.contains { $0 | 0x20 == UInt8(ascii: "e") }
            ? "a spreadsheet has shortened this number"
            : number < epochSecondsMin
                ? "it looks like a spreadsheet's day number" : "it is out of range"
        return "\(quoted(text)) is no time \(form): \(cause)"
    }

    private static func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }
}
