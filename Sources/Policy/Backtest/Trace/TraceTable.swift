internal import Policy
internal import YAML

/// Reads a trace from a text table, as written by spreadsheets, Grafana and `hokmd policy record`.
///
/// The text is read twice, because the format of dates and decimals often becomes clear only in
/// later lines.
struct TraceTable {
    private let text: [UInt8]
    private let columns: TraceColumns
    private let separator: UInt8
    private let dateOrder: DateOrder?
    /// Notes for the operator about ambiguities in the table and about rows that were left out.
    private(set) var remarks: [String] = []

    /// The number of rows that are used to detect the columns.
    private static let headRows = 50
    /// So many rows of notes may follow the last sample. More are probably samples in another form.
    private static let footerRowsMax = 10

    init(_ text: [UInt8], options: TraceOptions) throws(Trace.Fault) {
        self.text = text
        dateOrder = options.dateOrder
        var rows = TableRows(text)
        separator = rows.separator
        var head: [TableRows.Row] = []
        while head.count < Self.headRows, let row = rows.next() {
            if !row.isEmpty { head.append(row) }
        }
        columns = try TraceColumns(head, column: options.column)
        let name = columns.valueName
        let others = columns.ignored.map { quoted($0) }.joined(separator: ", ")
        if !others.isEmpty, !name.isEmpty, options.column == nil {
            remarks.append(
                "the load is column \(quoted(name)); ignored unless --column names one: \(others)")
        }
    }

    mutating func samples() throws(Trace.Fault) -> [Trace.Sample] {
        var times = TimeEvidence(order: dateOrder)
        var numbers = NumberEvidence()
        var widths = RowWidths()
        _ = try forEachSample { row throws(Trace.Fault) in
            try times.add(columns.timeText(row), line: row.line)
            try numbers.add(row[columns.value], line: row.line)
            if separator == UInt8(ascii: ",") { widths.add(row, columns) }
        }
        let time = try times.resolved()
        let (mark, remark) = try numbers.resolved(hasSemicolons: separator == UInt8(ascii: ";"))
        var collector = SampleCollector()
        let (endLine, omitted) = try forEachSample { row throws(Trace.Fault) in
            guard row.cells.count > 1 else {
                throw Trace.Fault(line: row.line, reason: "expected 'time,value'")
            }
            guard let moment = time.moment(columns.timeText(row)) else { throw fault(in: row) }
            let value = row[columns.value]
            // A missing value is unknown, not zero.
            guard !Self.isGap(value) else { return }
            guard let number = mark.number(value), number >= 0, number <= 1e12 else {
                let hasUnit = value.first?.isNumber == true && value.last?.isLetter == true
                let remedy = "; export plain numbers, in Grafana with 'Formatted data' switched off"
                throw Trace.Fault(
                    line: row.line,
                    reason:
                        "\(quoted(value)) is not a number of zero or more\(hasUnit ? remedy : "")")
            }
            try collector.append(at: moment, number, line: row.line)
        }
        remarks += [remark, try widths.remark(), omitted].compactMap { $0 }
        return try collector.finish(line: endLine)
    }

    /// Whether the text is one that exports use for a missing sample.
    static func isGap(_ text: String) -> Bool {
        ["", "-", "null", "nan", "na", "n/a", "#n/a", "#nv", "#div/0!", "none", "undefined"]
            .contains(text.lowercased())
    }

    private func fault(in row: TableRows.Row) -> Trace.Fault {
        Trace.Fault(line: row.line, reason: TraceTime.problem(columns.timeText(row)))
    }

    /// Passes on all rows but sums, repeated names of columns, and the notes below the table.
    ///
    /// - Returns: the line after the last row, and a remark about the rows that were left out.
    private func forEachSample(
        _ body: (TableRows.Row) throws(Trace.Fault) -> Void
    ) throws(Trace.Fault) -> (endLine: Int, remark: String?) {
        var rows = TableRows(text)
        rows.columns = [0, columns.value, columns.value + 1] + columns.time
        var samples = 0
        var omitted = (count: 0, first: Int.max)
        var footer = [TableRows.Row]()
        while let row = rows.next() {
            guard row.line >= columns.firstLine, !columns.isBlank(row) else { continue }
            let time = columns.timeText(row)
            if TraceTime.isTime(time) {
                if let note = footer.first { throw fault(in: note) }
            } else if row.isSummary || columns.repeatsNames(row) {
                omitted = (omitted.count + 1, min(omitted.first, row.line))
                continue
            } else if samples >= 2, time.first?.isNumber != true {
                footer.append(row)
                guard footer.count <= Self.footerRowsMax else { throw fault(in: footer[0]) }
                continue
            }
            samples += 1
            try body(row)
        }
        omitted.count += footer.count
        guard omitted.count > 0 else { return (rows.line, nil) }
        let first = min(omitted.first, footer.first?.line ?? .max)
        let more = omitted.count > 1 ? ", as are \(omitted.count - 1) more" : ""
        return (rows.line, "line \(first) has no time and is left out\(more)")
    }
}

/// Finds values such as `1,200` that lack their quotation marks, and so fill two cells.
private struct RowWidths {
    private var split: (text: String, line: Int)?
    private var hasRegularRow = false

    mutating func add(_ row: TableRows.Row, _ columns: TraceColumns) {
        let value = row[columns.value]
        let next = row[columns.value + 1]
        if row.cells.count <= columns.names.cells.count {
            hasRegularRow = true
        } else if split == nil, !columns.names.isEmpty, UInt(value) != nil, UInt(next) != nil {
            split = ("\(value),\(next)", row.line)
        }
    }

    /// Throws if only some rows are too wide. If all are, a column may just have no name.
    func remark() throws(Trace.Fault) -> String? {
        guard let split else { return nil }
        let reason =
            "more cells than the columns have names; if \(quoted(split.text)) is one number, "
            + "put it in quotation marks"
        guard !hasRegularRow else { throw Trace.Fault(line: split.line, reason: reason) }
        return "line \(split.line) has \(reason)"
    }
}
