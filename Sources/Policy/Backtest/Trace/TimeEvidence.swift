internal import Core
internal import Policy
internal import YAML

/// Decides from all times of a table how they are written.
struct TimeEvidence {
    private let givenOrder: DateOrder?
    private var order = FormatEvidence<DateOrder>()
    /// The first date that may have the day or the month first.
    private var ambiguous: (text: String, line: Int)?
    /// Whether all times can be a spreadsheet's day numbers.
    private var mayBeDays = true
    /// Whether a fraction or a step of 1 shows that they are no seconds since midnight.
    private var seemDays = false
    private var previous: Moment?

    /// - Parameter order: the operator's choice, if any.
    init(order: DateOrder?) { givenOrder = order }

    mutating func add(_ text: String, line: Int) throws(Trace.Fault) {
        if mayBeDays, let moment = TraceTime.dayNumber(text) {
            let step = previous.map { abs(moment.seconds - $0.seconds) }
            if Int(text) == nil || step == 86_400 { seemDays = true }
            previous = moment
            return
        }
        // A text that is no time at all is reported with its line later.
        if TraceTime.sinceEpoch(text) != nil { mayBeDays = false }
        guard givenOrder == nil, let time = TraceTime.date(text), time.form == .open,
            time.first != time.second
        else { return }
        switch (time.first > 12, time.second > 12) {
        case (true, _): try order.add(.dayFirst, line: line, "\(quoted(text)) has the day first")
        case (_, true):
            try order.add(.monthFirst, line: line, "\(quoted(text)) has the month first")
        default: ambiguous = ambiguous ?? (text, line)
        }
    }

    func resolved() throws(Trace.Fault) -> TraceTime {
        let found = givenOrder ?? order.certain
        if found == nil, let ambiguous {
            throw Trace.Fault(
                line: ambiguous.line,
                reason: "\(quoted(ambiguous.text)) may have the day or the month first; "
                    + "--date-order dmy or mdy says which, or export dates as 2021-04-03")
        }
        return TraceTime(order: found ?? .dayFirst, hasDayNumbers: mayBeDays && seemDays)
    }
}
