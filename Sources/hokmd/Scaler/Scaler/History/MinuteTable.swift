internal import Core
internal import Policy

/// The load of each minute of the last five weeks, for export as CSV. It stores one number for each
/// metric, which takes less than a tenth of the memory of whole records.
struct MinuteTable: Sendable {
    /// Minutes since 1970, in ascending order.
    private var minutes: [UInt32] = []
    /// One number for each minute and metric; NaN if no server reported it.
    private var values: [Float] = []
    /// For each minute, the number of ready servers and the number of starting ones.
    private var servers: [UInt16] = []

    private static let metrics = [Metric.players] + Metric.allCases.filter { $0 != .players }
    /// Five weeks. When the table is full, the oldest tenth is deleted at once.
    private static let minutesMax = 35 * 1_440

    var count: Int { minutes.count }

    mutating func append(_ record: MinuteRecord) {
        minutes.append(UInt32(clamping: record.minute))
        for metric in Self.metrics {
            let isTotal = metric.kind == .amount || metric.kind == .counter
            let value = record.metrics[metric].value(isTotal ? .sum : .average)
            values.append(value.map { Float($0) } ?? .nan)
        }
        servers.append(UInt16(clamping: record.metrics.ready))
        servers.append(UInt16(clamping: record.metrics.starting))
        guard minutes.count > Self.minutesMax else { return }
        let oldest = Self.minutesMax / 10
        minutes.removeFirst(oldest)
        values.removeFirst(oldest * Self.metrics.count)
        servers.removeFirst(oldest * 2)
    }

    /// The table as CSV. It begins with the columns `time,players`, which `hokmd policy backtest
    /// --trace` reads. The others are for people.
    var csv: String {
        var text = "time,\(Self.metrics.map(\.name).joined(separator: ",")),ready,starting\n"
        text.reserveCapacity(text.utf8.count + minutes.count * 100)
        for (row, minute) in minutes.enumerated() {
            let numbers = values[row * Self.metrics.count..<(row + 1) * Self.metrics.count]
            // A minute without reports of players is left out: it does not mean that there were no
            // players.
            guard let players = numbers.first, !players.isNaN else { continue }
            text += Moment(seconds: Int64(minute) * 60).text
            for number in numbers { text += "," + (number.isNaN ? "" : Self.text(number)) }
            text += ",\(servers[row * 2]),\(servers[row * 2 + 1])\n"
        }
        return text
    }

    /// With three digits after the point at most.
    private static func text(_ value: Float) -> String {
        let rounded = (Double(value) * 1000).rounded() / 1000
        guard rounded == rounded.rounded(), abs(rounded) < 1e15 else { return "\(rounded)" }
        return "\(Int64(rounded))"
    }
}
