internal import Policy
internal import YAML

/// Finds the columns of a table that contain the times and the load. It uses the names of the
/// columns or, if there are none, the content of the first lines.
struct TraceColumns {
    /// The row with the names of the columns; empty if there is none.
    let names: TableRows.Row
    /// One column, or two if the date and the time of day are separate.
    var time: [Int]
    var value: Int
    var valueName = ""
    /// The first line that contains a sample.
    var firstLine: Int

    private static let timeNames: Set<String> = [
        "time", "timestamp", "date", "datetime", "date time", "date/time", "ts", "_time",
        "@timestamp",
    ]
    private static let valueNames = ["players", "value"]

    /// - Parameter rows: the first rows of the file, without empty ones.
    init(_ rows: [TableRows.Row], column: String?) throws(Trace.Fault) {
        let named = rows.firstIndex {
            $0.cells.contains { Self.timeNames.contains(Self.plain($0)) }
        }
        let start = Self.firstSample(rows, after: named)
        let names = (named ?? start - 1) >= 0 ? rows[named ?? start - 1] : TableRows.Row()
        self.names = names
        let samples = rows[start...].filter { !$0.isSummary || Self.hasTime($0) }
        guard let first = samples.first else {
            time = [0]
            value = 1
            firstLine = .max
            return
        }
        let times = Self.timeColumns(names, first)
        time = times
        firstLine = rows[start].line
        if let column {
            guard
                let index = names.cells.firstIndex(where: { Self.plain($0) == Self.plain(column) })
            else {
                let known = names.cells.map { quoted($0) }.joined(separator: ", ")
                throw Trace.Fault(
                    line: names.line, reason: "no column \(quoted(column)); there are \(known)")
            }
            value = index
            valueName = names[index]
            return
        }
        // Columns after the time are preferred.
        let last = times[times.count - 1]
        let columns = Array(first.cells.indices).filter { !times.contains($0) }
        let others = columns.filter { $0 > last } + columns.filter { $0 < last }
        let timed = samples.filter { row in times.contains { TraceTime.isTime(row[$0]) } }
        let numeric = others.filter { Self.hasNumbers(timed, $0) }
        for name in Self.valueNames {
            guard let index = others.first(where: { Self.plain(names[$0]) == name }) else {
                continue
            }
            value = index
            valueName = names[index]
            return
        }
        let chosen = numeric.first ?? others.first ?? 1
        value = chosen
        valueName = names[chosen]
    }

    /// The names of the columns that are not read.
    var ignored: [String] {
        names.cells.indices.filter { $0 != value && !time.contains($0) }.map { names[$0] }
            .filter { !$0.isEmpty }
    }

    func timeText(_ row: TableRows.Row) -> String {
        time.count == 1 ? row[time[0]] : time.map { row[$0] }.joined(separator: " ")
    }

    func isBlank(_ row: TableRows.Row) -> Bool {
        row[value].isEmpty && time.allSatisfy { row[$0].isEmpty }
    }

    /// Whether the row has the names of the columns again, as in files that were joined.
    func repeatsNames(_ row: TableRows.Row) -> Bool {
        !names.isEmpty && timeText(row) == timeText(names)
    }

    private static func hasTime(_ row: TableRows.Row) -> Bool {
        TraceTime.isTime(row[0])
            || row.cells.contains {
                TraceTime.date($0) != nil || (Double($0) ?? 0) >= TraceTime.epochSecondsMin
            }
    }

    /// Returns the index of the first sample. Titles, names and units come before it. They have no
    /// digits, except possibly in the first line.
    private static func firstSample(_ rows: [TableRows.Row], after named: Int?) -> Int {
        var start = named.map { $0 + 1 } ?? 0
        if start == 0, let cell = rows.first?[0], !TraceTime.isTime(cell),
            let letter = cell.utf8.first,
            letter == UInt8(ascii: "#") || (0x61...0x7A).contains(letter | 0x20)
        {
            start = 1
        }
        while start < rows.count, !rows[start].hasDigits { start += 1 }
        return start
    }

    private static func timeColumns(_ names: TableRows.Row, _ first: TableRows.Row) -> [Int] {
        let columns = Array(first.cells.indices)
        let named = columns.filter { timeNames.contains(plain(names[$0])) }
        let candidates = named.isEmpty ? columns : named
        if let date = candidates.first(where: { TraceTime.date(first[$0])?.isDateOnly == true }),
            let time = columns.first(where: { TimeText("1970-01-01 \(first[$0])") != nil })
        {
            return [date, time]
        }
        if named.count == 2, Int(first[named[0]]) != nil,
            TraceTime.dayNumber("\(first[named[0]]) \(first[named[1]])") != nil
        {
            return named
        }
        let column =
            named.first ?? columns.first { TraceTime.date(first[$0]) != nil }
            ?? columns.first { (Double(first[$0]) ?? 0) >= TraceTime.epochSecondsMin }
        return [column ?? 0]
    }

    private static func hasNumbers(_ rows: [TableRows.Row], _ column: Int) -> Bool {
        let values = rows.map { $0[column] }.filter { !TraceTable.isGap($0) }
        return !values.isEmpty
            && values.allSatisfy {
                DecimalSeparator.point.number($0) != nil || DecimalSeparator.comma.number($0) != nil
            }
    }

    /// Returns the name in lower case and without a unit such as the one in `Time (UTC)`.
    private static func plain(_ name: String) -> String {
        let word = name.lowercased().prefix { $0 != "(" && $0 != "[" }
        return String(word.hasSuffix(" ") ? word.dropLast() : word)
    }
}
