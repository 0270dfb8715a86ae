internal import Core
internal import Policy

/// The columns of a minute in an exported trace, besides its time and its players. It stores one number for each,
/// which takes a tenth of the memory of a whole `MinuteRecord`.
struct TraceRow: Equatable, Sendable {
    /// The metrics, and then the ready and the starting servers. An unknown value is negative.
    private var values = SIMD16<Float>(repeating: -1)

    private static let metrics = Metric.allCases.filter { $0 != .players }

    /// The row of a minute whose metrics are unknown.
    init() {}

    init(_ metrics: ClusterMetrics) {
        for (column, metric) in Self.metrics.enumerated() {
            let isTotal = metric.kind == .amount || metric.kind == .counter
            if let value = metrics[metric].value(isTotal ? .sum : .average) {
                values[column] = Float(value)
            }
        }
        values[Self.metrics.count] = Float(metrics.ready)
        values[Self.metrics.count + 1] = Float(metrics.starting)
    }

    /// A table that begins with the columns `time,players`, which `hokmd policy backtest --trace` reads. The
    /// others are for people.
    static func csv(_ minutes: some Sequence<(number: Int64, players: Float, row: TraceRow)>)
        -> String
    {
        var text = "time,players,\(metrics.map(\.name).joined(separator: ",")),ready,starting\n"
        for (number, players, row) in minutes where row != TraceRow() {
            text += Moment(minute: number).text + "," + Self.text(players)
            for column in 0..<metrics.count + 2 { text += "," + Self.text(row.values[column]) }
            text += "\n"
        }
        return text
    }

    /// With three digits after the point at most.
    private static func text(_ value: Float) -> String {
        guard value >= 0 else { return "" }
        let rounded = (Double(value) * 1000).rounded() / 1000
        guard rounded == rounded.rounded(), abs(rounded) < 1e15 else { return "\(rounded)" }
        return "\(Int64(rounded))"
    }
}

extension [MinuteRecord] {
    /// The minutes as a trace. One without reports of players is left out: it does not mean that there were none.
    package var csv: String {
        TraceRow.csv(
            compactMap { record in
                record.metrics[.players].value(.sum).map {
                    (record.minute, Float($0), TraceRow(record.metrics))
                }
            })
    }
}
