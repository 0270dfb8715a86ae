internal import Core
internal import JSON
internal import Monitoring
internal import Policy

extension Moment {
    init(minute: Int64) { self.init(seconds: minute * 60) }

    /// The start of a day in UTC, given as `2027-03-01`.
    init?(date: some StringProtocol) {
        guard date.utf8.count == 10 else { return nil }
        self.init(text: "\(date)T00:00Z")
    }

    /// Days since 1970.
    var day: Int64 { minute / DemandHistory.minutesPerDay }
    var date: String { String(text.prefix(10)) }
}

extension JSONValue {
    static func time(_ moment: Moment?) -> JSONValue { text(moment?.text) }
}
