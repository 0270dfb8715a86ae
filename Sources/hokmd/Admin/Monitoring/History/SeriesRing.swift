internal import Core
internal import JSON

/// Keeps several series over a fixed number of equal steps. A new step replaces the oldest.
struct SeriesRing<Sample>: Sendable {
    /// How the samples of one step become its value.
    enum Summary {
        case mean, maximum, minimum
    }

    struct Series: Sendable {
        let name: StaticString
        let summary: Summary
        /// The written value is a multiple of 1 / `scale`.
        let scale: Double
        let value: @Sendable (Sample) -> Double?

        init(
            _ name: StaticString, _ summary: Summary, scale: Double = 1,
            _ value: @escaping @Sendable (Sample) -> Double?
        ) {
            self.name = name
            self.summary = summary
            self.scale = scale
            self.value = value
        }
    }

    private let series: [Series]
    private let stepSeconds: Int
    private let stepsMax: Int
    /// One row for each step. NaN is a gap.
    private var values: [Float]
    /// How many samples each series has in the newest step.
    private var samples: [Float]
    /// The steps that are kept, counted from the node's start.
    private var steps = 0..<0

    init(_ series: [Series], stepSeconds: Int, stepsMax: Int) {
        self.series = series
        self.stepSeconds = stepSeconds
        self.stepsMax = stepsMax
        values = Array(repeating: .nan, count: series.count * stepsMax)
        samples = Array(repeating: 0, count: series.count)
    }

    var byteCount: Int { values.count * MemoryLayout<Float>.stride }

    /// - Parameter uptime: never decreases, so a change of the system clock can't mix up the steps.
    mutating func add(_ sample: Sample, uptime: Duration) {
        let step = Int(uptime.components.seconds) / stepSeconds
        if step >= steps.upperBound { begin(step) }
        for (column, series) in series.enumerated() {
            guard let new = series.value(sample).map(Float.init), new.isFinite else { continue }
            let index = index(steps.upperBound - 1, column)
            let old = samples[column] == 0 ? new : values[index]
            samples[column] += 1
            values[index] =
                switch series.summary {
                case .mean: old + (new - old) / samples[column]
                case .maximum: max(old, new)
                case .minimum: min(old, new)
                }
        }
    }

    private mutating func begin(_ step: Int) {
        let first = steps.isEmpty ? step : max(steps.lowerBound, step + 1 - stepsMax)
        for column in series.indices {
            samples[column] = 0
            for new in max(first, steps.upperBound)...step { values[index(new, column)] = .nan }
        }
        steps = first..<step + 1
    }

    private func index(_ step: Int, _ column: Int) -> Int {
        step % stepsMax * series.count + column
    }

    func encode(to writer: inout WireWriter) {
        for number in [series.count, steps.lowerBound, steps.count] { writer.count(number) }
        for step in steps {
            for column in series.indices { writer.fixed(values[index(step, column)].bitPattern) }
        }
    }

    /// Reads what `encode` wrote for the same series.
    @_lifetime(reader: copy reader)
    mutating func restore(from reader: inout WireReader) throws(WireError) {
        guard try reader.count(max: series.count) == series.count else { throw .badValue }
        let first = try reader.count(max: 1 << 40)
        steps = first..<first + (try reader.count(max: stepsMax))
        for step in steps {
            for column in series.indices {
                values[index(step, column)] = Float(bitPattern: try reader.fixed())
            }
        }
    }

    /// Writes the members `start`, `step_seconds`, and an array for each series.
    ///
    /// - Parameter startedAt: the node's start in seconds since 1970.
    func write(to writer: inout JSONWriter, startedAt: Int) {
        let start = Int64(startedAt + steps.lowerBound * stepSeconds)
        writer.member("start", encoding: RFC3339.text(nanoseconds: start * 1_000_000_000))
        writer.member("step_seconds", encoding: stepSeconds)
        for (column, series) in series.enumerated() {
            writer.key(series.name)
            writer.beginArray()
            for step in steps {
                let value = Double(values[index(step, column)])
                writer.number((value * series.scale).rounded() / series.scale)
            }
            writer.endArray()
        }
    }
}
