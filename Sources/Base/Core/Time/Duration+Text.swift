extension Duration {
    /// The supported units in descending order, in nanoseconds.
    private static let units: [(name: String, nanoseconds: Int)] = [
        ("d", 86_400_000_000_000), ("h", 3_600_000_000_000), ("m", 60_000_000_000),
        ("s", 1_000_000_000), ("ms", 1_000_000), ("us", 1000),
    ]
    /// The number of digits allowed before and after the point. More are probably a typing error.
    private static let digitsMax = 9

    /// Parses a time of zero or more with its unit: `250us`, `500ms`, `1.5s`, `10m`, `2h`, `7d`, or
    /// a sum with descending units, such as `1m30s`. Only `0` needs no unit. Returns `nil` for any
    /// other text and for times above about 290 years.
    package init?(text: some StringProtocol) {
        guard !text.isEmpty, text.utf8.allSatisfy({ $0 < 0x80 }) else { return nil }
        var rest = text == "0" ? "" : Substring(text)
        var units = Self.units[...]
        var sum = 0
        while !rest.isEmpty {
            let number = rest.prefix { !$0.isLetter }
            let name = rest[number.endIndex...].prefix(while: \.isLetter)
            units = units.drop { $0.name != name }
            guard let unit = units.popFirst(),
                let term = Self.nanoseconds(number, scale: unit.nanoseconds), term <= .max - sum
            else { return nil }
            sum += term
            rest = rest[name.endIndex...]
        }
        self = .nanoseconds(sum)
    }

    private static func nanoseconds(_ number: Substring, scale: Int) -> Int? {
        let parts = number.split(separator: ".", omittingEmptySubsequences: false)
        guard (1...2).contains(parts.count), parts.joined().allSatisfy(\.isWholeNumber),
            parts.allSatisfy({ (1...Self.digitsMax).contains($0.utf8.count) }),
            let whole = Int(parts[0])
        else { return nil }
        let (product, overflow) = whole.multipliedReportingOverflow(by: scale)
        guard !overflow else { return nil }
        var nanoseconds = product
        if parts.count == 2 {
            var place = scale
            for digit in parts[1] {
                place /= 10
                let (sum, overflow) = nanoseconds.addingReportingOverflow(
                    place * (digit.wholeNumberValue ?? 0))
                guard !overflow else { return nil }
                nanoseconds = sum
            }
        }
        return nanoseconds
    }

    /// The shortest text that `init(text:)` parses to the same time: a whole number in the largest
    /// possible unit. Fractions of a microsecond are dropped.
    package var text: String {
        let (seconds, attoseconds) = components
        let microseconds = Int128(seconds) * 1_000_000 + Int128(attoseconds) / 1_000_000_000_000
        guard microseconds != 0 else { return "0" }
        for unit in Self.units where microseconds % Int128(unit.nanoseconds / 1000) == 0 {
            return "\(microseconds / Int128(unit.nanoseconds / 1000))\(unit.name)"
        }
        return "\(microseconds)us"
    }
}
