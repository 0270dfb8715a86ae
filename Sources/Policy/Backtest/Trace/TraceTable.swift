import YAML

/// Reads a trace from a text table, as written by spreadsheets, Grafana and `hokmd policy record`.
///
/// The text is read twice, because the format of dates and decimals often becomes clear only in
/// later lines.
struct TraceTable {
    private let text: [UInt8]
    private let columns: TraceColumns
    private var dateOrder: DateOrder?
    private var mark = DecimalMark.point
    /// A note for the operator about an ambiguity in the table.
    let remark: String?

    /// The number of rows that are used to detect the columns.
    private static let headRows = 50

    init(_ text: [UInt8], options: TraceOptions) throws(Trace.Fault) {
        self.text = text
        var rows = TableRows(text)
        var head: [TableRows.Row] = []
        while head.count < Self.headRows, let row = rows.next() {
            if !row.isEmpty { head.append(row) }
        }
        columns = try TraceColumns(head, column: options.column)
        let name = columns.valueName
        let others = columns.alternatives.map { quoted($0) }.joined(separator: ", ")
        remark =
            others.isEmpty || name.isEmpty
            ? nil : "the load is column \(quoted(name)); --column names another: \(others)"
        dateOrder = options.dateOrder
        try findForms()
    }

    mutating func samples() throws(Trace.Fault) -> [Trace.Sample] {
        var collector = SampleCollector()
        let lastLine = try forEachRow { row throws(Trace.Fault) in
            guard row.cells.count > 1 else {
                throw Trace.Fault(line: row.line, reason: "expected 'time,value'")
            }
            let moment = try time(row)
            let value = row[columns.value]
            // A missing value is unknown, not zero.
            guard !Self.isGap(value) else { return }
            guard let number = mark.number(value), number >= 0, number <= 1e12 else {
                throw Trace.Fault(
                    line: row.line, reason: "\(quoted(value)) is not a number of zero or more")
            }
            try collector.append(at: moment, number, line: row.line)
        }
        return try collector.finish(line: lastLine)
    }

    /// Whether the text is one that exports use for a missing sample.
    static func isGap(_ text: String) -> Bool {
        ["", "-", "null", "nan", "na", "n/a", "#n/a", "none", "undefined"].contains(
            text.lowercased())
    }

    private func time(_ row: TableRows.Row) throws(Trace.Fault) -> Moment {
        let text = timeText(row)
        if let moment = TraceTime.sinceEpoch(text) { return moment }
        guard let moment = TimeText(text)?.moment(dateOrder ?? .dayFirst) else {
            throw Trace.Fault(line: row.line, reason: TraceTime.problem(text))
        }
        return moment
    }

    private func timeText(_ row: TableRows.Row) -> String {
        columns.time.count == 1
            ? row[columns.time[0]] : columns.time.map { row[$0] }.joined(separator: " ")
    }

    /// - Returns: the line after the last row.
    private func forEachRow(
        _ body: (TableRows.Row) throws(Trace.Fault) -> Void
    ) throws(Trace.Fault) -> Int {
        var rows = TableRows(text)
        rows.columns = columns.time + [columns.value]
        while let row = rows.next() {
            if row.line >= columns.firstLine, !row.isEmpty { try body(row) }
        }
        return rows.line
    }

    /// Searches all lines for one that shows the order of day and month and one that shows the
    /// decimal mark. Throws an error if lines contradict each other or if the format stays
    /// ambiguous.
    private mutating func findForms() throws(Trace.Fault) {
        var order = FormatEvidence<DateOrder>()
        var decimal = FormatEvidence<DecimalMark>()
        _ = try forEachRow { row throws(Trace.Fault) in
            let value = row[columns.value]
            switch DecimalMark.evidence(of: value) {
            case .none: break
            case .ambiguous: decimal.addAmbiguous(value, line: row.line)
            case .certain(let mark):
                try decimal.add(mark, line: row.line, "\(quoted(value)) has another decimal mark")
            }
            guard dateOrder == nil, let time = TimeText(timeText(row)), time.form == .open,
                time.first != time.second
            else { return }
            let text = timeText(row)
            switch (time.first > 12, time.second > 12) {
            case (true, _):
                try order.add(.dayFirst, line: row.line, "\(quoted(text)) has the day first")
            case (_, true):
                try order.add(.monthFirst, line: row.line, "\(quoted(text)) has the month first")
            default: order.addAmbiguous(text, line: row.line)
            }
        }
        if dateOrder == nil {
            dateOrder = try order.resolved(
                "may have the day or the month first; --date-order dmy or mdy says which, or export dates "
                    + "as 2021-04-03")
        }
        let found = try decimal.resolved(
            "may have a decimal comma or separate thousands; export numbers without separators of thousands"
        )
        mark = found ?? .point
    }
}

/// What the lines of a file reveal about one aspect of its format.
private struct FormatEvidence<Form: Equatable> {
    private var form: (value: Form, line: Int)?
    private var open: (text: String, line: Int)?

    mutating func addAmbiguous(_ text: String, line: Int) { open = open ?? (text, line) }

    mutating func add(_ value: Form, line: Int, _ reason: String) throws(Trace.Fault) {
        if let form, form.value != value {
            throw Trace.Fault(line: line, reason: "\(reason), unlike line \(form.line)")
        }
        form = form ?? (value, line)
    }

    /// Returns the format, or `nil` if it makes no difference. Throws an error for the first
    /// ambiguous text if no line shows the format.
    func resolved(_ reason: String) throws(Trace.Fault) -> Form? {
        if let form { return form.value }
        guard let open else { return nil }
        throw Trace.Fault(line: open.line, reason: "\(quoted(open.text)) \(reason)")
    }
}
