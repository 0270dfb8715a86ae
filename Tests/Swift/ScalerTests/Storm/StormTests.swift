import Core
import FaultInjection
import Policy
import Synchronization
import TestSupport
import Testing

@testable import Scaler

/// Tests scalers under random faults: launches fail, hang or are reported wrongly, servers and
/// scalers die or are cut off, and players come and go. A time without faults follows, after which
/// everything must be in order.
@Suite struct StormTests {
    @Test(arguments: 0..<Rounds.share(of: 24))
    func `enough servers serve and no room is ended, whatever faults happen`(run: Int) throws {
        var storm = try Storm(seed: testSeed &+ UInt64(run) &* 7_919)
        storm.execute()
        #expect(storm.stage.oracle.faults == [], "SEED=\(testSeed) run \(run)")
        let counts = storm.stage.oracle.counts
        Self.counts.withLock { $0.merge(counts, uniquingKeysWith: +) }
        Self.counts.withLock {
            #expect($0["launch", default: 0] > 0, "storms in which nothing happens show nothing")
        }
    }

    @Test(.tier(.check))
    func `rollouts end on one version and never on a failing one, whatever faults happen`()
        throws
    {
        var counts: [String: Int] = [:]
        for seed in TestSeed.series(count: 12, step: 7_919) {
            var storm = try Storm(seed: seed, seconds: 600, rollsOut: true)
            storm.execute()
            #expect(storm.stage.oracle.faults == [], "SEED=\(seed)")
            counts.merge(storm.stage.oracle.counts, uniquingKeysWith: +)
            if !Tier.checkRelease.isIncluded, counts["completed"] != nil,
                counts["rolled-back"] != nil
            {
                break
            }
        }
        #expect(counts["completed"] != nil && counts["rolled-back"] != nil)
    }

    /// Regression: a server that became ready while no scaler was active was ended with its rooms.
    @Test(.tier(.check), arguments: [97, 63_422] as [UInt64])
    func `a seed that failed once passes`(seed: UInt64) throws {
        var storm = try Storm(seed: seed)
        storm.execute()
        #expect(storm.stage.oracle.faults == [])
    }

    @Test(.tier(.check))
    func `a server that is ready before a list shows it counts towards the minimum`() throws {
        var storm = try Storm(seed: 79_191, seconds: 600, rollsOut: true)
        storm.execute()
        #expect(storm.stage.oracle.faults == [])
    }

    private static let counts = Mutex<[String: Int]>([:])

    @Test(.tier(.check), arguments: Rounds.share(of: InjectedBug.allCases))
    func `each injected bug is found`(bug: InjectedBug) throws {
        let found = try BugSearch.first(in: TestSeed.series(count: 40, step: 104_729)) {
            try Storm(seed: $0, seconds: 600, bug: $1 ? bug : nil)
        }
        #expect(found != nil)
    }

    @Test func `one seed is one run`() throws {
        func actions() throws -> [String] {
            var storm = try Storm(seed: testSeed, seconds: 300)
            storm.injectFaults()
            return storm.stage.nodes.map { "\($0.machine.state)" }
        }
        #expect(try actions() == actions())
    }
}

struct Storm: FaultRun {
    let stage: Stage
    private var generator: SplitMix64
    private var mix = FaultMix<Kind>()
    /// How long faults occur.
    private let seconds: Int

    private enum Kind: CaseIterable {
        case kill, zombie, cut, restart, killScaler, cutScaler, audit, calls, hangs, release
        case clock, sleep

        var isAboutScalers: Bool { [.killScaler, .cutScaler, .clock, .sleep].contains(self) }
    }

    init(seed: UInt64, seconds: Int = 900, bug: InjectedBug? = nil, rollsOut: Bool = false) throws {
        generator = SplitMix64(seed: seed)
        // Each storm has its own mixture of faults: some kinds are missing, others are frequent.
        let isSteady = Bool.random(using: &generator)
        for kind in Kind.allCases where !isSteady || !kind.isAboutScalers {
            if rollsOut, kind == .release { continue }
            mix.add(kind, timesOneOf: [0, 0, 1, 2, 5], using: &generator)
        }
        self.seconds = seconds
        stage = try Stage(
            scalers: Int.random(in: 1...3, using: &generator), seed: seed, bug: bug,
            rollout: rollsOut ? "observe: 8s, steps: [20%], keepOld: 10s, failure: {for: 5s}" : nil)
        stage.oracle.scalersChange = !isSteady
        // Gives the instances some seconds to start, so that the faults do not only meet an empty
        // cluster.
        for _ in 0..<20 { stage.turn() }
    }

    var finding: String? { stage.oracle.faults.first }

    mutating func injectFaults() {
        for _ in 0..<seconds {
            if chance(4) { change() }
            if !mix.isEmpty, chance(6), let kind = mix.draw(using: &generator) { inject(kind) }
            if stage.policy.rollout != nil, chance(4) { operate() }
            heal()
            stage.turn()
        }
    }

    private mutating func chance(_ percent: Int) -> Bool {
        Int.random(in: 0..<100, using: &generator) < percent
    }

    private mutating func change() {
        let step = Int.random(in: -80...80, using: &generator)
        stage.fakeCluster.players =
            chance(10) ? 0 : min(max(stage.fakeCluster.players + step, 0), 330)
    }

    /// Sends a command about rollouts to all scalers. Every third new version is a failing one.
    private mutating func operate() {
        let version = "2.\(stage.now.seconds - monday.seconds)"
        if chance(33) { stage.fakeCluster.failing.insert(version) }
        let action = chance(60) ? "start" : chance(50) ? "resume" : chance(50) ? "pause" : "undo"
        let strategy = RolloutPolicy.Strategy.allCases.randomElement(using: &generator)!
        order(["action": action, "version": version, "strategy": strategy.rawValue])
    }

    private func order(_ parameters: [String: String]) {
        for (index, node) in stage.nodes.enumerated() where node.isUp && node.asleepUntil == nil {
            _ = try? stage.nodes[index].machine.changeRollout(ChangeRollout(texts: parameters)) {
                _ in nil
            }
        }
    }

    private mutating func inject(_ kind: Kind) {
        let managed = stage.fakeCluster.sorted.filter { $0.isManaged && $0.deadSince == nil }
        let victim = managed.randomElement(using: &generator)
        let scaler = stage.nodes.indices.randomElement(using: &generator)!
        switch kind {
        case .kill: if let victim { stage.fakeCluster.kill(victim.name, at: stage.now) }
        case .zombie:
            if let victim { stage.fakeCluster.kill(victim.name, at: stage.now, keepsListed: true) }
        case .cut:
            // Only servers above this age: a scaler that lost its disk takes a younger one that it
            // can't reach for a launch that never joined.
            if let victim, victim.phase == .ready || victim.phase == .draining,
                victim.cutSince == nil, stage.now - victim.bornAt > .seconds(25)
            {
                stage.fakeCluster.servers[victim.name]?.cutSince = stage.now
            }
        case .restart:
            guard let victim, victim.phase == .ready, victim.cutSince == nil else { return }
            stage.fakeCluster.servers[victim.name]?.phase = .joining
            stage.fakeCluster.servers[victim.name]?.rooms = 0
            stage.fakeCluster.servers[victim.name]?.until = stage.now + .seconds(2)
        case .killScaler: if stage.nodes[scaler].isUp { stage.stop(scaler) }
        case .cutScaler:
            if stage.nodes[scaler].isUp, !stage.nodes[scaler].isCut,
                stage.nodes[scaler].asleepUntil == nil
            {
                stage.cut(scaler, true)
            }
        case .audit: stage.nodes[scaler].auditWorks.toggle()
        case .calls: stage.callFaults = [0, 5, 20, 60].randomElement(using: &generator)!
        case .hangs: stage.fakeCluster.hangs = [0, 0.1, 0.5, 1].randomElement(using: &generator)!
        case .clock:
            let span = Duration.seconds(Int.random(in: -200...200, using: &generator))
            stage.nodes[scaler].skew += span
        case .sleep:
            guard stage.nodes[scaler].isUp, !stage.nodes[scaler].isCut else { return }
            stage.sleep(scaler, for: .seconds(Int.random(in: 1...90, using: &generator)))
        case .release:
            stage.fakeCluster.version = stage.fakeCluster.version == "1.0" ? "2.0" : "1.0"
            stage.fakeCluster.failing = ["2.0"]
        }
    }

    /// Gradually brings back servers and scalers that are cut off or down.
    private mutating func heal() {
        for server in stage.fakeCluster.sorted where server.cutSince != nil && chance(2) {
            rejoin(server.name)
        }
        for index in stage.nodes.indices {
            if !stage.nodes[index].isUp, chance(5) { stage.start(index, keepsDisk: chance(60)) }
            if stage.nodes[index].isCut, chance(5) { stage.cut(index, false) }
        }
    }

    private func rejoin(_ name: String) {
        stage.fakeCluster.servers[name]?.cutSince = nil
        if stage.fakeCluster.servers[name]?.phase == .ready {
            stage.fakeCluster.servers[name]?.readySince = stage.now
        }
    }

    mutating func recover() {
        (stage.callFaults, stage.fakeCluster.hangs, stage.fakeCluster.players) = (0, 0, 150)
        // A version that was found to be bad stays so, and new servers need another one.
        let isBad = stage.nodes.contains { $0.machine.goal.isBad("1.0") }
        stage.fakeCluster.version = isBad ? "3.0" : "1.0"
        for server in stage.fakeCluster.sorted where server.cutSince != nil { rejoin(server.name) }
        for index in stage.nodes.indices {
            if !stage.nodes[index].isUp { stage.start(index, keepsDisk: true) }
            stage.cut(index, false)
            stage.nodes[index].auditWorks = true
            stage.nodes[index].asleepUntil = nil
        }
        for _ in 0..<240 {
            order(["action": "resume"])
            stage.turn()
        }
        stage.oracle.conclude(stage)
    }
}
