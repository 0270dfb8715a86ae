import ArgumentParser
import Backtest
import Core
import Glibc
import JSON
import Policy
import Scaler

/// `hokmd policy backtest`: replays recorded load to scaling policies, and shows what each would
/// have decided and how well that would have worked.
struct PolicyBacktestCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backtest",
        abstract: "Simulates policies on a trace or the scaler's history.",
        discussion: """
            The trace is a table with columns `time` and `players`, as `hokmd policy record`, Excel \
            and Grafana write it, or Prometheus' answer to a range query. Times without an offset \
            are in UTC. Between two samples, players join and leave at random. `over` is the \
            instance-hours beyond those of a scaler with a perfect forecast. A direction change \
            is an action that reverses the previous one within half an hour.

            A table may have commas, semicolons or tabs, quotation marks and further columns. \
            Times are in the column `time`, `timestamp` or `date`: as in `2026-03-12 20:00`, \
            `12.03.2026 20:00` or `12 Mar 2026 8:00 PM` (English, German, French or Spanish), \
            seconds or milliseconds since 1970, or a spreadsheet's day number. If no line shows \
            the order of `03/04/2021`, give --date-order.

            The load is in `players` or `value`. An empty value, `NaN` and `#N/A` are \
            interpolated. Totals, repeated headings and up to ten rows of notes at the end are \
            skipped. The other values decide how `1.200` and `1,200` are read: `96,5` shows a \
            decimal comma, and `950` a thousands separator. Without such a value, `1.234` is 1234 \
            in a table with semicolons and a fraction elsewhere, and `1,234` is refused. The \
            command prints what it assumed.

            With --from or --to instead of --trace, it replays the history of the cluster's scaler, \
            and also shows how many players would have waited and what was really spent.
            """)

    @Option(name: .long, parsing: .upToNextOption, help: "The policy files.")
    var policy: [String]

    @Option(help: "The file with the load.")
    var trace: String?

    @Option(
        help:
            "Replay the history from this time: 2027-03-01, 2027-03-01T18:00Z, or an age such as 7d."
    )
    var from: MomentArgument?

    @Option(help: "Replay the history up to this time. (default: now)")
    var to: MomentArgument?

    @Option(help: "Read the history from this state directory instead of asking a node.")
    var stateDir: String?

    @Option(help: "The trace's column with the load, if it is not `players` or `value`.")
    var column: String?

    @Option(help: "The order in the trace's dates, such as 03/04/2021: dmy or mdy.")
    var dateOrder: DateOrder?

    @Option(
        name: .long, parsing: .upToNextOption,
        help: "Try these policies of each file, instead of the one that it selects.")
    var `switch`: [String] = []

    @Option(help: "The players that one instance holds; overrides the policy file.")
    var capacity: Double?

    @Option(help: "Seconds from launch to ready; overrides the policy file.")
    var startTime: Double?

    @Option(help: "Scale the trace so that its peak is this value.")
    var peak: Double?

    @Option(help: "Seconds between decisions.")
    var step = 15.0

    @Option(help: "Do not count the first days, in which the forecast learns.")
    var warmUpDays = 0.0

    @Option(help: "The seed for random joins and leaves; 0 leaves the trace as it is.")
    var seed: UInt64 = 1

    @Option(help: "Draw load, capacity and decisions into this file (SVG).")
    var plot: String?

    @Option(help: "Write each decision that changes something to this file, as JSON Lines.")
    var decisions: String?

    @OptionGroup var options: OperatorOptions

    /// The largest trace in bytes. Ten years with a line a minute have about 150 MB.
    private static let traceBytesMax = 250_000_000

    mutating func validate() throws {
        let positive = [capacity, startTime, peak].compactMap { $0 }
        guard positive.allSatisfy({ $0 > 0 && $0 <= 1e9 }) else {
            throw ValidationError("--capacity, --start-time and --peak must be above 0")
        }
        guard (1...3600).contains(step) else {
            throw ValidationError("--step must be from 1 to 3600 seconds")
        }
        guard (0...3650).contains(warmUpDays) else {
            throw ValidationError("--warm-up-days must be from 0 to 3650")
        }
        guard !policy.isEmpty else { throw ValidationError("--policy FILE is missing") }
        guard (trace == nil) == (from != nil || to != nil || stateDir != nil) else {
            throw ValidationError(
                "give either --trace FILE, or --from and --to for the scaler's history")
        }
        guard trace != nil || peak == nil && column == nil && dateOrder == nil else {
            throw ValidationError("--peak, --column and --date-order need --trace")
        }
        if let from, let to, from.past >= to.past {
            throw ValidationError("--from must be before --to")
        }
    }

    func run() throws {
        if let trace { return try replay(readTrace(trace), through: policies(), period: nil) }
        let policies = try policies()
        let first = policies[0].policy
        let history =
            try stateDir.map { folder in
                guard access(folder, R_OK | X_OK) == 0 else {
                    throw Failure(.failed, "\(folder): no directory that this user can read")
                }
                return RecordStore(folder: folder).demand(policy: first, at: .now)
            } ?? RecordedPeriod.fetch(with: options.client())
        let period = try RecordedPeriod(
            history, from: from?.past, to: to?.past, warmUp: backtest(first).warmUp)
        try replay(period.trace, through: policies, period: period)
        guard !options.json else { return }
        let spent = BacktestTable.amount(period.spent, in: first.cost?.currency)
        print("\nReally spent from \(period.from.text) to \(period.trace.end.text): \(spent)")
    }

    private func replay(
        _ trace: Trace, through policies: [(name: String, policy: ScalingPolicy)],
        period: RecordedPeriod?
    ) throws {
        let stepMin = (trace.end - trace.start).inSeconds / Double(PolicyLimits.backtestStepsMax)
        guard step >= stepMin else {
            throw Failure(
                .failed,
                "the load from \(trace.start.text) to \(trace.end.text) needs more than "
                    + "\(PolicyLimits.backtestStepsMax) decisions; shorten it, or use --step \(Int(stepMin) + 1)"
            )
        }
        let start = period?.from ?? trace.start
        var learned = period?.history.serverLimit
        if capacity == nil,
            policies.contains(where: { $0.policy.capacity.playersPerInstance == nil })
        {
            // Neither a trace nor a state directory has the limit, but a running scaler has.
            learned =
                learned
                ?? (try? RecordedPeriod.fetch(with: options.client(), pagesMax: 1))?.serverLimit
            note(
                "playersPerInstance is auto: assuming \(Int(learned ?? Capacity.unlearnedPlayers)) "
                    + "players a server (\(learned == nil ? "a small server" : "from the scaler")) "
                    + "and one spare server; --capacity sets a fixed number")
        }
        var table = BacktestTable(showsWaiting: period != nil)
        var results: [JSONValue] = []
        var plots: [String] = []
        var records = ""
        for (name, policy) in policies {
            var test = backtest(policy)
            if let period {
                period.history.prepare(&test)
                test.warmUp = start - trace.start
            }
            test.serverLimit = learned
            var plot = self.plot.map { _ in
                Plot(title: name, from: start, to: trace.end)
            }
            let result = test.run(trace) { tick in
                guard tick.decision.time >= start else { return }
                plot?.add(tick)
                if decisions != nil, tick.decision.target != tick.decision.current {
                    records += tick.decision.json.description + "\n"
                }
            }
            table.add(name, result, currency: policy.cost?.currency)
            results.append(result.json(name, currency: policy.cost?.currency, spent: period?.spent))
            if let plot { plots.append(plot.svg) }
        }
        if let path = plot {
            // One picture per file. If there are several policies, a number is added to each file
            // name.
            for (index, svg) in plots.enumerated() {
                try TextFile.write(svg, to: plots.count == 1 ? path : numbered(path, index + 1))
            }
        }
        if let decisions { try TextFile.write(records, to: decisions) }
        print(options.json ? JSONValue.array(results).description : table.text)
    }

    private func backtest(_ policy: ScalingPolicy) -> Backtest {
        var policy = policy
        if let capacity { policy.capacity.playersPerInstance = capacity }
        var test = Backtest(
            policy: policy, startTime: startTime.map { .milliseconds(Int64($0 * 1000)) })
        test.step = .milliseconds(Int64(step * 1000))
        test.warmUp = .seconds(Int64(warmUpDays * 86_400))
        test.noiseSeed = seed == 0 ? nil : seed
        return test
    }

    private func policies() throws -> [(name: String, policy: ScalingPolicy)] {
        var policies: [(name: String, policy: ScalingPolicy)] = []
        for file in policy {
            var read = try failing(as: .failed) { try PolicyFile.read(file) }
            let prefix = policy.count > 1 ? "\(file): " : ""
            for name in `switch`.isEmpty ? [read.active] : `switch` {
                read = read.choosing(name) ?? read
                guard read.policies.contains(where: { $0.name == name }) else {
                    throw Failure(.badUsage, "\(file) has no policy '\(name)'")
                }
                try failing(as: .failed) { try read.requireUsable(name) }
                read.active = name
                policies.append((prefix + name, read))
            }
        }
        return policies
    }

    private func readTrace(_ trace: String) throws -> Trace {
        let bytes = try failing(as: .failed) {
            try TextFile.read(trace, bytesMax: Self.traceBytesMax + 1)
        }
        guard bytes.count <= Self.traceBytesMax else {
            throw Failure(.failed, "\(trace): more than \(Self.traceBytesMax) bytes")
        }
        do throws(Trace.Fault) {
            let read = try Trace(
                file: bytes, options: TraceOptions(column: column, dateOrder: dateOrder))
            if let remark = read.remark { note("\(trace): \(remark)") }
            return peak.map { read.scaled(toPeak: $0) } ?? read
        } catch { throw Failure(.failed, "\(trace):\(error)") }
    }

    private func note(_ text: String) { writeToStandardError("hokmd: \(text)\n") }

    private func numbered(_ path: String, _ number: Int) -> String {
        guard let dot = path.lastIndex(of: "."), !path[dot...].contains("/") else {
            return "\(path)-\(number)"
        }
        return "\(path[..<dot])-\(number)\(path[dot...])"
    }
}

extension DateOrder: ExpressibleByArgument {}
