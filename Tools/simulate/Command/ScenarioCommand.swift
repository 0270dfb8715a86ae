import ArgumentParser
import CAllocations
import CMalloc
import ClusterSimulation
import Glibc
import Gossip
import Simulation

/// `hokmd-simulate --scenario NAME`: runs one scenario and prints its measurements.
struct ScenarioCommand {
    let name: String
    /// The number of seeds. Each one gives another cluster.
    let seeds: UInt64
    let first: UInt64
    let nodes: Int?
    /// How many hours a network partition lasts.
    let hours: Double?
    /// Between regions; nil for 100 ms and 250 ms.
    let roundTrip: Duration?
    var hasViolation = false

    mutating func run() throws {
        guard let scenario = Scenario(rawValue: name) else {
            for scenario in Scenario.allCases {
                print("\(scenario.rawValue): \(scenario.purpose)")
            }
            throw name == "list" ? ExitCode.success : ExitCode.validationFailure
        }
        for count in nodes.map({ [$0] }) ?? sizes(of: scenario) {
            measure(scenario, nodes: count)
        }
        if hasViolation { throw ExitCode.failure }
    }

    private func sizes(of scenario: Scenario) -> [Int] {
        switch scenario {
        case .kill, .killMachine, .killLink, .leave: [20, 50]
        case .start, .loss, .pause, .split: [50]
        case .traffic: [10, 50, 100, 200]
        case .regions: [9]
        }
    }

    private mutating func report(_ what: String, _ statistics: String, _ violation: Violation?) {
        print("scenario=\(name) \(what) \(statistics)")
        if let violation {
            print("VIOLATION \(violation)")
            hasViolation = true
        }
        // A program that reads through a pipe gets each line at once.
        fflush(nil)
    }

    private mutating func measure(_ scenario: Scenario, nodes count: Int) {
        let range = first..<first + seeds
        switch scenario {
        case .kill, .killMachine, .killLink:
            measureKills(scenario, nodes: count)
        case .start:
            for loss in [0, 0.3] {
                var statistics = Measurements()
                for seed in range {
                    statistics.add(
                        MassJoin.start(nodes: count, loss: loss, seed: seed) ?? .seconds(120))
                }
                report("nodes=\(count) loss=\(loss)", statistics.line, nil)
            }
        case .leave:
            for loss in [0, 0.2] {
                var total = MassJoin.Leave()
                for seed in range {
                    let leave = MassJoin.leave(nodes: count, trials: 10, loss: loss, seed: seed)
                    total.known.add(leave.known)
                    total.failures += leave.failures
                    total.violation = total.violation ?? leave.violation
                }
                report(
                    "nodes=\(count) loss=\(loss)", "\(total.known.line) failed=\(total.failures)",
                    total.violation)
            }
        case .loss:
            for seed in range {
                endurance(Endurance.loss(0.2, nodes: count, hours: 1, seed: seed), count, seed)
            }
        case .pause:
            for seed in range {
                endurance(Endurance.pauses(nodes: count, rounds: 50, seed: seed), count, seed)
            }
        case .split:
            measureSplits(nodes: count)
        case .regions:
            for time in roundTrip.map({ [$0] }) ?? [.milliseconds(100), .milliseconds(250)] {
                for copies in NodeLocation.Copies.allCases {
                    let regions = Regions(roundTrip: time, copies: copies)
                    let what = "round_trip_ms=\(Int(time / .milliseconds(1))) copies=\(copies)"
                    for loss in [0, 0.02] { moves(in: regions, loss: loss, what) }
                    for loss in RegionRun.Loss.allCases { failover(in: regions, loss: loss, what) }
                }
            }
        case .traffic:
            let traffic = Traffic(
                nodes: count, seconds: 100, seed: first, allocations: { hokmd_allocations() },
                heap: { Int(mallinfo2().uordblks) }, cores: { Cores.seconds })
            let heap = AllocationMeter.Call.allCases.map { call in
                "\(call)_allocations_per_hundred=\(Int(traffic.allocationsPerHundred(call)))"
            }
            report(
                "nodes=\(count)",
                """
                bytes_per_second=\(Int(traffic.payload)) with_headers=\(Int(traffic.whole)) \
                heap_bytes=\(traffic.memory) \
                processor_ms_a_minute=\(Int(traffic.processor * 1_000)) \
                \(heap.joined(separator: " "))
                """, nil)
        }
    }

    private mutating func measureKills(_ scenario: Scenario, nodes count: Int) {
        var total = Kill(nodes: 3, trials: 0, seed: first)
        for seed in first..<first + seeds {
            let kill = Kill(
                nodes: count, trials: 20, seed: seed, isMachineUp: scenario != .killMachine,
                links: scenario == .killLink)
            total.suspected.add(kill.suspected)
            total.failed.add(kill.failed)
            total.view.add(kill.view)
            total.falseDeaths += kill.falseDeaths
            total.violation = total.violation ?? kill.violation
        }
        report("nodes=\(count) until=suspected", total.suspected.line, nil)
        report("nodes=\(count) until=failed", total.failed.line, nil)
        report(
            "nodes=\(count) until=view", "\(total.view.line) false_deaths=\(total.falseDeaths)",
            total.violation)
    }

    private mutating func measureSplits(nodes count: Int) {
        let lengths = hours.map { [Duration.seconds($0 * 3_600)] }
        for length in lengths ?? [.seconds(30), .seconds(3_600)] {
            var detected = Measurements()
            var healed = Measurements()
            var agreed = Measurements()
            for seed in first..<first + seeds {
                let split = Split(nodes: count, length: length, seed: seed)
                detected.add(split.detected ?? .seconds(60))
                healed.add(split.healed ?? .seconds(120))
                agreed.add(split.agreed ?? .seconds(180))
                if let violation = split.violation { report("", "", violation) }
            }
            let what = "nodes=\(count) length=\(length)"
            report("\(what) until=detected", detected.line, nil)
            report("\(what) until=healed", healed.line, nil)
            report("\(what) until=one_view", agreed.line, nil)
        }
    }

    private mutating func endurance(_ endurance: Endurance, _ count: Int, _ seed: UInt64) {
        report(
            "nodes=\(count) seed=\(seed)",
            """
            node_hours=\(Int(endurance.nodeHours)) false_deaths=\(endurance.falseDeaths) \
            suspicions=\(endurance.suspicions) deaths_of_paused=\(endurance.pausedDeaths)
            """, endurance.violation)
    }

    private mutating func moves(in regions: Regions, loss: Double, _ what: String) {
        var moves = Measurements()
        var suspicions = 0
        var views = 0
        var violation: Violation?
        for seed in first..<first + seeds {
            var run = RegionRun(regions, seed: seed, tables: 4, hasLocalPlayers: true)
            let played = run.play(for: .seconds(60), loss: loss)
            moves.add(played.moves)
            suspicions += played.suspicions
            views += played.views
            violation = violation ?? run.world.violation
        }
        report(
            "\(what) loss=\(loss) until=move_answered",
            "\(moves.line) suspicions=\(suspicions) views=\(views)", violation)
    }

    private mutating func failover(in regions: Regions, loss: RegionRun.Loss, _ what: String) {
        var view = Measurements()
        var pause = Measurements()
        var rooms = 0
        var lost = 0
        var falseDeaths = 0
        var violation: Violation?
        for seed in first..<first + seeds {
            var run = RegionRun(regions, seed: seed)
            let failover = run.fail(loss)
            view.add(failover.view ?? .seconds(60))
            if failover.rooms > failover.roomsLost { pause.add(failover.pause) }
            rooms += failover.rooms
            lost += failover.roomsLost
            falseDeaths += failover.falseDeaths
            violation = violation ?? run.world.violation
        }
        report("\(what) lost=\(loss) until=view", "\(view.line) false_deaths=\(falseDeaths)", nil)
        report(
            "\(what) lost=\(loss) until=rooms", "\(pause.line) rooms=\(rooms) rooms_lost=\(lost)",
            violation)
    }
}
