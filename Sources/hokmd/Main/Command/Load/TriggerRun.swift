import Load
import NIOCore
import NodeAdmin
import Policy
import YAML

/// Creates the load for one rule after the other, and waits until the scaler's decisions name the
/// rule.
struct TriggerRun {
    let endpoint: Endpoint
    let options: SimulatedClients.Options
    let patience: TimeAmount
    /// Requests the scaler's report.
    let ask: () async throws -> ScalingReport
    /// The rules and the load that each one needs with this number of servers.
    let steps: (_ servers: Int) -> [TriggerPlan.Step]
    /// The largest number of players.
    let most: Int
    /// Suspends a server for a while; nil if the cluster's servers must not be suspended.
    let disturb: ((SimulatedClients) async throws -> Void)?

    /// How often the scaler's report is requested.
    private static let interval = TimeAmount.milliseconds(500)
    /// The number of tables that play while servers are suspended.
    private static let tablesDisturbed = 16
    /// How many players start to wait at a time. The scaler's measurements are some seconds old, so
    /// larger steps would overshoot.
    private static let waitingAtOnce = 10

    func run(
        isStopped: () -> Bool, _ progress: LoadProgress
    ) async throws -> [(TriggerPlan.Step, TriggerOutcome?)] {
        var rows: [(TriggerPlan.Step, TriggerOutcome?)] = []
        var clients: SimulatedClients?
        let rules = steps(try await servers()).map(\.rule)
        for rule in rules where !isStopped() {
            // The scaler may have changed the number of servers, so the load is calculated again.
            guard let step = steps(try await servers()).first(where: { $0.rule == rule }) else {
                continue
            }
            if case .other(let reason) = step.load {
                rows.append((step, .notDriven(reason)))
                continue
            }
            progress.printLine(
                "\(rule): \(step.condition.text) for \(step.hold.text): \(step.load.text)")
            if step.load == .players(0) {
                if let present = clients { _ = try await LoadRun.conclude(present) }
                clients = nil
            } else if case .waiting = step.load {
                // `drive` uses other clients for players who wait for a seat.
            } else if clients == nil {
                let fresh = try await SimulatedClients(options) { progress.show($0) }
                try await fresh.setEndpoints([endpoint])
                clients = fresh
            }
            // Errors are a share of the requests, so players move only while a server hangs.
            if step.load == .faults {
                try await clients?.grow(to: Self.tablesDisturbed)
                try await clients?.hold(true)
            }
            let outcome = try await drive(step, clients, isStopped)
            try await clients?.hold(false)
            progress.printLine("\(rule): \(outcome.text)")
            rows.append((step, outcome))
        }
        if let clients { _ = try await LoadRun.conclude(clients) }
        return rows
    }

    private func drive(
        _ step: TriggerPlan.Step, _ clients: SimulatedClients?, _ isStopped: () -> Bool
    ) async throws -> TriggerOutcome {
        let start = NIODeadline.now()
        // On a busy machine the errors can stop for a while, and the rule's time starts again.
        let time = TimeAmount(step.hold * (step.load == .faults ? 3 : 1)) + patience
        let before = try await clients?.statistics.tables ?? 0
        var tables = before
        var added = 0
        var grown = start
        let waitingClients = try await QuickJoinClients(endpoint)
        defer { waitingClients.leave() }
        while true {
            let now = NIODeadline.now()
            let seconds = Int((now - start).nanoseconds / 1_000_000_000)
            switch step.load {
            case .players(let count): try await clients?.grow(to: options.tables(for: count))
            case .rooms(let perMinute):
                // Adds one more room, so that the rate exceeds the threshold instead of only
                // reaching it.
                try await clients?.grow(to: before + 1 + perMinute * (seconds + 1) / 60)
            case .growing where tables < options.tables(for: most):
                tables = min(options.tables(for: most), max(tables + 1, tables * 6 / 5))
                grown = now
                try await clients?.grow(to: tables)
            case .waiting(let count):
                // Players who found a seat no longer wait, so more players are added.
                let missing = count - TriggerReading(try await ask()).waiting
                let further = min(missing, most - added, Self.waitingAtOnce)
                if further > 0 {
                    waitingClients.add(further)
                    added = added + further
                    grown = now
                }
            case .faults:
                if let clients { try await disturb?(clients) }
            case .growing, .other: break
            }
            let report = try await ask()
            let outcome = TriggerOutcome(
                report, rule: step.rule, change: step.change,
                seconds: Int((NIODeadline.now() - start).nanoseconds / 1_000_000_000))
            if let outcome { return outcome }
            guard now - grown < time, !isStopped() else {
                return conclusion(step, report, seconds: seconds)
            }
            try await pause(Self.interval)
        }
    }

    /// The outcome if no decision named the rule in time.
    private func conclusion(
        _ step: TriggerPlan.Step, _ report: ScalingReport, seconds: Int
    ) -> TriggerOutcome {
        let reading = TriggerReading(report)
        switch step.load {
        case .growing, .waiting, .faults:
            guard !reading.holds(step) else { break }
            return .unreached(
                "\(reading.text(step.condition.metrics)) after \(seconds) s; --most \(most)")
        case .players, .rooms, .other: break
        }
        return .silent(
            seconds: seconds, last: report.decisions.first?.reason ?? "none")
    }

    private func servers() async throws -> Int { TriggerReading(try await ask()).servers }
}
