internal import YAML

/// Decides from all values of a column whether `1.200` and `1,200` are 1200 or a fraction.
struct NumberEvidence {
    private var marks = FormatEvidence<DecimalSeparator>()
    /// The first value whose comma or point may be a decimal separator or may separate thousands.
    private var ambiguous: (text: String, line: Int)?
    /// Whether such a value ends in 0, and whether a value has no separator. A program that writes `1.200` for a
    /// fraction also writes `950.000`, so both together show thousands.
    private var hasFinalZero = false
    private var hasWholeNumber = false
    /// Whether a value such as `1104` shows that thousands are not separated.
    private var hasUngroupedThousands = false

    mutating func add(_ value: String, line: Int) throws(Trace.Fault) {
        switch DecimalSeparator.evidence(of: value) {
        case .none:
            guard let whole = UInt(value) else { return }
            hasWholeNumber = true
            if whole >= 1000 { hasUngroupedThousands = true }
        case .ambiguous:
            ambiguous = ambiguous ?? (value, line)
            if value.hasSuffix("0") { hasFinalZero = true }
        case .certain(let mark):
            try marks.add(mark, line: line, "\(quoted(value)) has another decimal mark")
        }
    }

    /// Returns the decimal separator, with a remark for the operator if no value proves it.
    ///
    /// - Parameter hasSemicolons: whether semicolons separate the columns, as spreadsheets write
    ///   them in countries with a decimal comma.
    func resolved(hasSemicolons: Bool) throws(Trace.Fault) -> (
        mark: DecimalSeparator, remark: String?
    ) {
        if let mark = marks.certain { return (mark, nil) }
        guard let (text, line) = ambiguous else { return (.point, nil) }
        let advice = "export numbers without separators of thousands"
        let isGrouped = hasFinalZero && hasWholeNumber && !hasUngroupedThousands
        let mark: DecimalSeparator
        if text.contains(",") {
            guard isGrouped else {
                throw Trace.Fault(
                    line: line,
                    reason:
                        "\(quoted(text)) may have a decimal comma or separate thousands; \(advice)")
            }
            mark = .point
        } else {
            if hasUngroupedThousands { return (.point, nil) }
            mark = isGrouped || hasSemicolons ? .comma : .point
        }
        let reading =
            isGrouped || mark == .comma
            ? "\(text.filter(\.isNumber)); if it is a fraction, export numbers with two decimals"
            : "a fraction; if it is \(text.filter(\.isNumber)), \(advice)"
        return (mark, "\(quoted(text)) in line \(line) is read as \(reading)")
    }
}

/// What the lines of a file reveal about one aspect of its format.
struct FormatEvidence<Form: Equatable> {
    private var form: (value: Form, line: Int)?

    var certain: Form? { form?.value }

    mutating func add(_ value: Form, line: Int, _ reason: String) throws(Trace.Fault) {
        if let form, form.value != value {
            throw Trace.Fault(line: line, reason: "\(reason), unlike line \(form.line)")
        }
        form = form ?? (value, line)
    }
}
