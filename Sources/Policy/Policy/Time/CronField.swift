/// The definition of one of a `Cron`'s five fields: its valid values and their names.
struct CronField {
    let name: String
    let range: ClosedRange<Int>
    /// The English names of the values, starting with `range.lowerBound`. The first three letters
    /// are enough.
    var names: [String] = []
    /// The number of values after which the field starts again, if a range may continue there;
    /// otherwise `nil`. Hours have no cycle, because it would be unclear whether `22-2` on a Friday
    /// ends on that Friday.
    var cycle: Int?

    static let all = [
        CronField(name: "minute", range: 0...59), CronField(name: "hour", range: 0...23),
        CronField(name: "day", range: 1...31),
        CronField(
            name: "month", range: 1...12,
            names: [
                "january", "february", "march", "april", "may", "june", "july", "august",
                "september", "october", "november", "december",
            ], cycle: 12),
        CronField(
            name: "weekday", range: 0...7,
            names: [
                "sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday",
            ], cycle: 7),
    ]

    /// Returns a bit for each value that the text names, or `nil` if the text is invalid.
    func values(of text: Substring) -> UInt64? {
        var bits: UInt64 = 0
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let pieces = part.split(separator: "/", omittingEmptySubsequences: false)
            guard (1...2).contains(pieces.count),
                let step = pieces.count == 1 ? 1 : number(pieces[1]),
                step > 0, let span = span(of: pieces[0], isOpen: pieces.count == 2)
            else { return nil }
            for value in stride(from: span.lowerBound, through: span.upperBound, by: step) {
                let isPastEnd = value > range.upperBound
                bits |= 1 << UInt64(isPastEnd ? value - (cycle ?? 0) : value)
            }
        }
        return bits
    }

    /// Parses a range. The end of a range that continues after the last value is larger than
    /// `range.upperBound`. A single value with a step continues to the last value.
    private func span(of text: Substring, isOpen: Bool) -> ClosedRange<Int>? {
        if text == "*" { return range }
        let ends = text.split(separator: "-", omittingEmptySubsequences: false).map(value)
        guard (1...2).contains(ends.count), let first = ends[0], let last = ends[ends.count - 1]
        else { return nil }
        if ends.count == 1, isOpen { return first...range.upperBound }
        if first <= last { return first...last }
        return cycle.map { first...last + $0 }
    }

    private func value(_ text: Substring) -> Int? {
        if let number = number(text) { return range.contains(number) ? number : nil }
        let word = text.lowercased()
        guard word.utf8.count >= 3, let index = names.firstIndex(where: { $0.hasPrefix(word) })
        else { return nil }
        return range.lowerBound + index
    }

    private func number(_ text: Substring) -> Int? {
        guard (1...2).contains(text.utf8.count),
            text.utf8.allSatisfy({ (0x30...0x39).contains($0) })
        else { return nil }
        return Int(text)
    }
}
