import ArgumentParser
import JSON
import Load
import NIOCore
import NIOPosix
import NodeAdmin
import Policy
import Text
import YAML

/// `hokmd load triggers`: creates the load that triggers each rule of a scaling policy, and checks
/// that the scaler reacts.
struct LoadTriggersCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "triggers",
        abstract: "Triggers each rule of a scaling policy and checks the scaler's decision.",
        discussion: """
            Calculates the load that each rule needs: a number of players, of new rooms a minute, \
            or of waiting players. For CPU, memory and latency, players are added until the scaler \
            measures the threshold. --plan only prints these loads. Otherwise each load is applied \
            in turn until a decision at the admin port names its rule. --own uses a test cluster, \
            whose servers are also suspended to trigger rules about errors. Exits with 1 if a rule \
            was not triggered.

            With --own or --plan, --rule may name rules of a policy that is not selected. A rule \
            passes even if a cooldown or limit held it back. It fails with `no decision` if the \
            scaler ignored its condition, with `not reached` if the load did not meet the \
            condition, and with `not driven` if the command could not create that load. Rules \
            about errors need --own and two servers, one of which is suspended repeatedly for \
            1.3 s. These rules get three times the --patience. One machine rarely causes 90 % CPU, \
            so test such a rule with a lower threshold.
            """)

    @Option(help: "The policy file that the scaler uses.")
    var policy: String

    @Flag(help: "Only print the load that each rule needs.")
    var plan = false

    @Flag(help: "Run a test cluster with a balancer, servers and a scaler on free ports.")
    var own = false

    @Option(
        help:
            "The number of servers, for --plan (default: the policy's minimum) and --own (default: 2)."
    )
    var servers: Int?

    @Option(help: "With --own: the player capacity of each server.")
    var capacity = 100

    @Option(name: .long, parsing: .upToNextOption, help: "Test only these rules.")
    var rule: [String] = []

    @Option(help: "The maximum number of players.")
    var most = 1_000

    @Option(help: "How long to wait for a decision, beyond the time that the rule must hold.")
    var patience = TimeArgument(.seconds(60))

    /// How long to wait for an active scaler. One that has just started collects data first.
    private static let scalerTimeMax = TimeAmount.seconds(15)
    private static let ownServersMax = 20

    @OptionGroup var target: TargetOptions
    @OptionGroup var play: PlayOptions
    @OptionGroup var options: OperatorOptions

    func validate() throws {
        try requireOption("--most", most, in: 1...100_000)
        if let servers { try requireOption("--servers", servers, in: 1...1_000) }
        try requireOption("--capacity", capacity, in: 4...100_000)
        guard !own || (servers ?? 2) <= Self.ownServersMax else {
            throw ValidationError("--own takes at most \(Self.ownServersMax) servers")
        }
    }

    func run() async throws {
        let written = try failing(as: .failed) { try PolicyFile.read(self.policy) }
        // The policy of a running cluster is not ours to switch.
        let policy = own || plan ? TriggerPlan.policy(in: written, having: rule) : written
        try checkRules(of: policy)
        guard !plan else {
            return printRows(steps(policy, servers: servers ?? policy.limits.min).map { ($0, nil) })
        }
        _ = DescriptorLimit.raise(to: most * 2 + 256)
        guard own else {
            return try await drive(
                policy, at: try await target.endpoint(target.urls[target.urls.count - 1]),
                try options.client(), nil)
        }
        let cluster: TriggerCluster
        do {
            cluster = try await TriggerCluster.start(
                policy: self.policy, servers: servers ?? 2, capacity: capacity)
        } catch {
            ChildProcess.killAll()
            throw Failure(.failed, "the test cluster failed: \(error)")
        }
        do {
            let client = AdminClient(address: cluster.admin, token: nil)
            if policy.active != written.active { try await Self.select(policy.active, at: client) }
            try await drive(policy, at: cluster.endpoint, client, cluster)
        } catch {
            try await cluster.end()
            throw error
        }
        try await cluster.end()
    }

    private func checkRules(of policy: ScalingPolicy) throws(Failure) {
        let known = TriggerPlan.rules(of: policy).map(\.name)
        guard let unknown = rule.first(where: { !known.contains($0) }) else { return }
        throw Failure(
            .badUsage,
            "--rule \(unknown): the policy in force has "
                + (known.isEmpty ? "no rules" : known.joined(separator: ", ")))
    }

    private static func waitForScaler(at client: AdminClient) async throws {
        do {
            try await until("an active scaler", within: scalerTimeMax) {
                try await ask(client).active
            }
        } catch is ConditionNotMet {
            throw Failure(.unavailable, "no active scaler at \(client.address.text)")
        }
    }

    /// Switches the scaler to another policy of its file.
    private static func select(_ name: String, at client: AdminClient) async throws {
        try await waitForScaler(at: client)
        try await NIOThreadPool.singleton.runIfActive {
            _ = try client.ask(SwitchPolicy { $0.policy = name })
        }
    }

    private func drive(
        _ policy: ScalingPolicy, at endpoint: Endpoint, _ client: AdminClient,
        _ cluster: TriggerCluster?
    ) async throws {
        try await Self.waitForScaler(at: client)
        let report = try await Self.ask(client)
        guard report.policy != nil else {
            throw Failure(
                .unavailable,
                "no scaler at \(client.address.text); set --admin to the port of "
                    + "\(report.acting ?? "the active scaler")")
        }
        let run = TriggerRun(
            endpoint: endpoint, options: play.options(think: target.think),
            patience: patience.amount,
            ask: { try await Self.ask(client) },
            steps: { self.steps(policy, servers: $0) }, most: most,
            disturb: cluster.map { cluster in
                { clients in try await cluster.disturb { try await clients.moveOnce() } }
            })
        let stop = await StopRequest.watch()
        let progress = LoadProgress()
        let rows = try await run.run(isStopped: { stop.isMade }, progress)
        progress.end()
        printRows(rows)
        let unseen = rows.filter { $0.1?.isSeen != true }
        let silent = unseen.filter { if case .silent = $0.1 { true } else { false } }
        let others = unseen.filter { if case .silent = $0.1 { false } else { true } }
        let reasons = [
            silent.isEmpty ? nil : "no decision named \(Self.names(silent))",
            others.isEmpty ? nil : "not driven over its threshold: \(Self.names(others))",
        ]
        guard unseen.isEmpty else {
            throw Failure(.failed, reasons.compactMap { $0 }.joined(separator: "; "))
        }
    }

    private static func names(_ rows: [Row]) -> String {
        rows.map(\.0.rule).joined(separator: ", ")
    }

    private func steps(_ policy: ScalingPolicy, servers: Int) -> [TriggerPlan.Step] {
        TriggerPlan(
            policy, servers: servers, playersAtATable: play.playersAtATable, most: most, isOurs: own
        ).steps.filter { rule.isEmpty || rule.contains($0.rule) }
    }

    /// The client blocks, so it runs on a thread pool.
    private static func ask(_ client: AdminClient) async throws -> ScalingReport {
        try await NIOThreadPool.singleton.runIfActive { try client.ask(GetScaling()) }
    }

    private typealias Row = (TriggerPlan.Step, TriggerOutcome?)

    private func printRows(_ rows: [Row]) {
        print(options.json ? Self.json(rows).description : Self.text(rows))
    }

    private static func text(_ rows: [Row]) -> String {
        guard !rows.isEmpty else { return "no rules: the policy in force has none" }
        var table = TextTable(["RULE", "WHEN", "FOR", "DO", "LOAD", "SEEN"])
        for (step, outcome) in rows {
            let change = step.change > 0 ? "up \(step.change)" : "down \(-step.change)"
            table.rows.append([
                .init(step.rule), .init(step.condition.text), .init(step.hold.text), .init(change),
                .init(step.load.text), .init(outcome?.text ?? ""),
            ])
        }
        return table.lines(.standardOutput).joined(separator: "\n")
    }

    private static func json(_ rows: [Row]) -> JSONValue {
        .array(
            rows.map { step, outcome in
                var value: JSONValue = [
                    "rule": .string(step.rule), "when": .string(step.condition.text),
                    "for_ms": .int(Int64(step.hold / .milliseconds(1))),
                    "change": .int(Int64(step.change)), "load": .string(step.load.text),
                ]
                value["outcome"] = outcome.map { .string($0.name) } ?? .null
                value["seen"] = outcome.map { .string($0.text) } ?? .null
                return value
            })
    }
}

extension TriggerPlan.Load {
    var text: String {
        switch self {
        case .players(0): "nobody plays"
        case .players(let count): Quantities.counted(count, "player")
        case .rooms(let perMinute): "\(perMinute) new rooms a minute"
        case .waiting(let count): "\(Quantities.counted(count, "player")) without a seat"
        case .growing(let metrics):
            "players until \(metrics.map(\.name).joined(separator: ", ")) is over it"
        case .faults: "servers that stand still"
        case .other(let reason): reason
        }
    }
}
