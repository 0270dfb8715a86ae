internal import Core

/// The rule for all times after the last transition of a time zone file (POSIX.1-2017 section 8.3
/// with the extensions of RFC 8536): `<+0330>-3:30`, `EST5EDT,M3.2.0,M11.1.0`.
struct ZoneRule: Equatable, Sendable {
    /// The standard time's offset in seconds east of UTC.
    let standard: Int
    let summer: Summer?

    struct Summer: Equatable, Sendable {
        let offset: Int
        let start: Day
        let end: Day
    }

    /// A day that recurs every year, with a time in seconds after local midnight.
    struct Day: Equatable, Sendable {
        enum Kind: Equatable, Sendable {
            /// 1…365; 29 February is not counted.
            case julian(Int)
            /// 0…365; 29 February is counted.
            case ordinal(Int)
            /// The nth weekday of a month; 5 means the last one.
            case weekday(month: Int, week: Int, day: Int)
        }

        let kind: Kind
        let second: Int

        func wallSeconds(in year: Int) -> Int64 {
            let newYear = Gregorian.dayNumber(year: year, month: 1, day: 1)
            let day: Int
            switch kind {
            case .ordinal(let ordinal): day = newYear + ordinal
            case .julian(let julian):
                let isLeap = Gregorian.daysInMonth(2, year: year) == 29
                day = newYear + julian - 1 + (isLeap && julian >= 60 ? 1 : 0)
            case .weekday(let month, let week, let weekday):
                let first = Gregorian.dayNumber(year: year, month: month, day: 1)
                let ahead = (weekday - Gregorian.weekday(ofDay: first) + 7) % 7
                let length = Gregorian.daysInMonth(month, year: year)
                var date = ahead + 7 * (week - 1)
                while date >= length { date -= 7 }
                day = first + date
            }
            return Int64(day) * 86_400 + Int64(second)
        }
    }

    func offset(at seconds: Int64) -> Int {
        guard let summer else { return standard }
        let year = CivilTime(wallSeconds: seconds + Int64(standard)).year
        let start = summer.start.wallSeconds(in: year) - Int64(standard)
        let end = summer.end.wallSeconds(in: year) - Int64(summer.offset)
        let isSummer =
            start < end ? seconds >= start && seconds < end : seconds >= start || seconds < end
        return isSummer ? summer.offset : standard
    }

    init?(_ text: ArraySlice<UInt8>) {
        var reader = Reader(rest: text)
        guard text.count <= 100, reader.name(), let west = reader.time() else { return nil }
        standard = -west
        guard !reader.rest.isEmpty else {
            summer = nil
            return
        }
        guard reader.name() else { return nil }
        var offset = standard + 3600
        if reader.rest.first != UInt8(ascii: ",") {
            guard let west = reader.time() else { return nil }
            offset = -west
        }
        guard let start = reader.day(), let end = reader.day(), reader.rest.isEmpty else {
            return nil
        }
        summer = Summer(offset: offset, start: start, end: end)
    }
}

/// Parses the parts of a POSIX time zone rule.
private struct Reader {
    var rest: ArraySlice<UInt8>

    mutating func consume(_ character: Character) -> Bool {
        guard rest.first == character.asciiValue else { return false }
        rest.removeFirst()
        return true
    }

    /// Skips a zone's abbreviation: at least three letters, or any text in angle brackets.
    mutating func name() -> Bool {
        if consume("<") {
            guard let end = rest.firstIndex(of: UInt8(ascii: ">")) else { return false }
            rest = rest[(end + 1)...]
            return true
        }
        let length = rest.prefix { (0x41...0x5A).contains($0 & 0xDF) }.count
        rest.removeFirst(length)
        return length >= 3
    }

    mutating func number(max: Int) -> Int? {
        let digits = rest.prefix(4).prefix { (0x30...0x39).contains($0) }
        guard !digits.isEmpty else { return nil }
        rest.removeFirst(digits.count)
        let value = digits.reduce(0) { $0 * 10 + Int($1 - 0x30) }
        return value <= max ? value : nil
    }

    /// Reads a time of the form `[+-]h[h][h][:mm[:ss]]` and returns it in seconds.
    mutating func time() -> Int? {
        var sign = 1
        if consume("-") { sign = -1 } else { _ = consume("+") }
        guard var seconds = number(max: 167).map({ $0 * 3600 }) else { return nil }
        for unit in [60, 1] where consume(":") {
            guard let part = number(max: 59) else { return nil }
            seconds += part * unit
        }
        return sign * seconds
    }

    mutating func day() -> ZoneRule.Day? {
        guard consume(",") else { return nil }
        let kind: ZoneRule.Day.Kind
        if consume("M") {
            guard let month = number(max: 12), consume("."), let week = number(max: 5),
                consume("."),
                let day = number(max: 6), month >= 1, week >= 1
            else { return nil }
            kind = .weekday(month: month, week: week, day: day)
        } else if consume("J") {
            guard let day = number(max: 365), day >= 1 else { return nil }
            kind = .julian(day)
        } else {
            guard let day = number(max: 365) else { return nil }
            kind = .ordinal(day)
        }
        guard consume("/") else { return ZoneRule.Day(kind: kind, second: 7200) }
        guard let second = time() else { return nil }
        return ZoneRule.Day(kind: kind, second: second)
    }
}
