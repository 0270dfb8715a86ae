internal import Core
package import JSON

/// A table that compares the results of several policies, for a terminal or a documentation page.
package struct BacktestTable: Sendable {
    package static let columns = [
        "policy", "days", "minutes short", "hours over", "over", "actions a day",
        "direction changes a day", "cost",
    ]

    package private(set) var rows: [[String]] = []

    private let showsWaiting: Bool

    /// - Parameter showsWaiting: adds a last column with the players who would have waited.
    package init(showsWaiting: Bool = false) { self.showsWaiting = showsWaiting }

    package mutating func add(_ name: String, _ result: BacktestResult, currency: String? = nil) {
        rows.append(
            [
                name, fixed(result.days, 1), fixed(result.minutesShort, 2),
                fixed(result.hoursOver, 0), "\(fixed(result.overShare * 100, 1)) %",
                fixed(result.actionsPerDay, 1), fixed(result.directionChangesPerDay, 2),
                Self.amount(result.cost, in: currency),
            ] + (showsWaiting ? ["\(result.playersWaited)"] : []))
    }

    /// `12.50 EUR`.
    package static func amount(_ value: Double, in currency: String?) -> String {
        fixed(value, 2) + (currency.map { " \($0)" } ?? "")
    }

    /// The table as text with aligned columns.
    package var text: String {
        let all = [Self.columns + (showsWaiting ? ["players waited"] : [])] + rows
        let widths = all[0].indices.map { column in
            all.map { $0[column].count }.max() ?? 0
        }
        return all.map { row in
            row.indices.map { column in
                let space = String(repeating: " ", count: widths[column] - row[column].count)
                return column == 0 ? row[column] + space : space + row[column]
            }.joined(separator: "  ")
        }.joined(separator: "\n")
    }
}

extension BacktestResult {
    /// - Parameter spent: what the servers really cost in the same time.
    package func json(_ policy: String, currency: String? = nil, spent: Double? = nil) -> JSONValue
    {
        .fields([
            ("policy", .string(policy)), ("days", .double(days)),
            ("minutesShort", .double(minutesShort)), ("instanceHours", .double(instanceHours)),
            ("hoursOver", .double(hoursOver)), ("overShare", .double(overShare)),
            ("actions", .whole(actions)), ("directionChanges", .whole(directionChanges)),
            ("cost", .double(cost)), ("playersWaited", .whole(playersWaited)),
            ("currency", currency.map(JSONValue.string)), ("spent", spent.map(JSONValue.double)),
        ])
    }
}
