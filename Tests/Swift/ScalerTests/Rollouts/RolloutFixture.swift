import Calls
import Link
import Policy
import Testing

@testable import Scaler

/// A scaler with three servers of version 1.0, each of which handles ten requests a second.
struct RolloutFixture {
    var scaler: ScalerFixture
    /// By version: the share of failed requests, and the response time in seconds.
    var errors: [String: Double] = [:]
    var responseTimes: [String: Double] = [:]
    /// Versions whose servers get no requests.
    var idle: Set<String> = []
    private var totals: [String: (requests: Double, errors: Double)] = [:]

    static let usual = "observe: 10s, steps: [10%, 50%], keepOld: 60s"

    init(_ rollout: String? = usual, mode: String = "act", version: String = "1.0") throws {
        var settings = ScalerSettings()
        settings.choosesVersion = true
        scaler = ScalerFixture(try testPolicy(mode: mode, rollout: rollout), settings: settings)
        (scaler.players, scaler.version) = (110, version)
        run(20)
        _ = (scaler.takeActions(), scaler.takeEffects())
    }

    var status: RolloutStatus? { scaler.machine.report.rollout }
    private var ready: [ClusterState.Server] {
        scaler.cluster.servers.filter { $0.state == .ready }
    }

    /// The number of ready servers by version and role, such as `["1.0 active": 3]`.
    var servers: [String: Int] {
        Dictionary(ready.map { ("\($0.version) \($0.role ?? .active)", 1) }, uniquingKeysWith: +)
    }

    mutating func run(_ seconds: Int) {
        for _ in 0..<seconds {
            for server in ready where !scaler.silent.contains(server.name) {
                var total = totals[server.name] ?? (0, 0)
                if server.role != .standby, !idle.contains(server.version) {
                    total.requests += 10
                    total.errors += 10 * (errors[server.version] ?? 0)
                }
                totals[server.name] = total
                scaler.machine.receive(
                    [
                        .requests: total.requests, .errors: total.errors,
                        .responseTime: responseTimes[server.version] ?? 0.002,
                    ], from: server.name, at: scaler.now)
            }
            scaler.turn()
        }
    }

    mutating func run(
        until phase: Rollout.Phase, sourceLocation: SourceLocation = #_sourceLocation
    ) throws {
        for _ in 0..<300 where status?.phase != phase { run(1) }
        try #require(
            status?.phase == phase, "\(status?.text ?? "")", sourceLocation: sourceLocation)
    }

    /// - Returns: nil if the scaler accepted the command.
    @discardableResult
    mutating func command(
        _ action: String, _ strategy: String? = nil, version: String? = "2.0"
    ) -> AdminRefusal.Code? {
        let texts = ["action": action, "strategy": strategy, "version": version]
        defer { scaler.performEffects() }
        do throws(AdminRefusal) {
            _ = try scaler.machine.changeRollout(
                ChangeRollout(texts: texts.compactMapValues { $0 })
            ) {
                $0 == "absent" ? "no such version" : nil
            }
            return nil
        } catch { return error.code }
    }

    mutating func reload(_ rollout: String, mode: String = "act") throws {
        scaler.machine.reload(try testPolicy(mode: mode, rollout: rollout))
        run(1)
    }

    /// Replaces the scaler by one that has only its saved state.
    mutating func restart() throws {
        let former = scaler.machine
        scaler.machine = ScalerMachine(
            former.selection.file, settings: former.context.settings, at: scaler.now)
        scaler.machine.restore(try #require(ScalerState(decoding: former.state.encode())))
    }
}
