/// Rewrites dates that contain words, such as `Thu, 12 Mar 2026 8:00 PM`, for `TimeText`.
enum WrittenDate {
    /// In English, German, French and Spanish. Three letters or more of a name suffice.
    private static let months: [[Substring]] = [
        "january januar jänner janvier enero", "february februar février febrero",
        "march märz mrz mars marzo", "april avril abril", "may mai mayo", "june juni juin junio",
        "july juli juillet julio", "august août agosto", "september septembre septiembre",
        "october oktober octobre octubre", "november novembre noviembre",
        "december dezember décembre diciembre",
    ].map { (names: String) in names.split(separator: " ") }
    private static let weekdays =
        ("monday tuesday wednesday thursday friday saturday sunday "
        + "montag dienstag mittwoch donnerstag freitag samstag sonntag").split(separator: " ")
    private static let fillers: Set<Substring> = ["at", "of", "um", "uhr", "de", "à", "-"]
    private static let bytesMax = 100

    /// - Returns: the text with a numeric date, or `nil` if it is no date.
    static func numeric(_ text: String) -> String? {
        guard text.utf8.count <= bytesMax else { return nil }
        // JavaScript appends the zone's name in parentheses.
        var lower = String(text.lowercased().prefix { $0 != "(" })
        // Web servers log `12/Mar/2026:20:00:00`.
        if let colon = lower.firstIndex(of: ":"), !lower[..<colon].contains(" ") {
            lower.replaceSubrange(colon...colon, with: " ")
        }
        let words = lower.split { " ,@".contains($0) }.filter { !fillers.contains($0) }
        let start = words.indices.first { isClock(words[$0...]) } ?? words.count
        var date = Array(words[..<start])
        var clock = Array(words[start...])
        if let first = date.first?.prefix(while: \.isLetter), first.count >= 2,
            weekdays.contains(where: { $0.hasPrefix(first) })
        {
            date.removeFirst()
        }
        // date(1) prints the year last.
        if clock.count > 1, let last = clock.last, last.count == 4, last.allSatisfy(\.isNumber) {
            date.append(clock.removeLast())
        }
        guard let day = numericDate(date) else { return nil }
        if let hour = clock.first, !hour.contains(":") {
            clock[0] = "\(hour.prefix(while: \.isNumber)):00\(hour.drop(while: \.isNumber))"
        }
        // `GMT+0330` is an offset.
        let time = clock.map { word in
            String(
                word.count > 3 && ["gmt", "utc"].contains(word.prefix(3)) ? word.dropFirst(3) : word
            )
        }
        return ([day] + time).joined(separator: " ")
    }

    /// Whether the words begin with `20:00`, `8pm` or `8 pm`.
    private static func isClock(_ words: ArraySlice<Substring>) -> Bool {
        guard let word = words.first, word.first?.isNumber == true else { return false }
        let rest = word.drop(while: \.isNumber)
        let suffix = rest.isEmpty ? words.dropFirst().first : rest
        return rest.hasPrefix(":") || suffix == "am" || suffix == "pm"
    }

    private static func numericDate(_ words: [Substring]) -> String? {
        let parts = words.flatMap { word in word.split { "-/.".contains($0) } }
        guard let name = parts.first(where: { $0.first?.isLetter == true }) else {
            return words.count == 1 ? String(words[0]) : nil
        }
        let found = months.indices.filter { index in months[index].contains { $0.hasPrefix(name) } }
        let numbers = parts.filter { $0 != name }.map { part in
            ["st", "nd", "rd", "th"].contains(part.suffix(2)) ? part.dropLast(2) : part
        }
        guard name.count >= 3, found.count == 1, numbers.count == 2 else { return nil }
        return numbers[0].count == 4
            ? "\(numbers[0])-\(found[0] + 1)-\(numbers[1])"
            : "\(numbers[0]).\(found[0] + 1).\(numbers[1])"
    }
}
