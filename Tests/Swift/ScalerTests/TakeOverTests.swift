import Core
import Gossip
import JSON
import Policy
import Testing

@testable import Provisioners
@testable import Scaler

@Suite struct TakeOverTests {
    /// The newest state that a scaler shared.
    private func shared(_ fixture: inout ScalerFixture) throws -> ScalerState {
        let states = fixture.takeEffects().compactMap { effect -> ScalerState? in
            if case .share(let state) = effect { state } else { nil }
        }
        return try #require(states.last)
    }

    @Test func `only the lowest of the scalers acts`() throws {
        var fixture = ScalerFixture(try testPolicy(), number: 2)
        fixture.cluster.scalers = [scaler(1), scaler(2), scaler(3)]
        fixture.run(30)
        #expect(fixture.takeActions() == [] && !fixture.machine.isActing)
        #expect(fixture.machine.report.acting == "scaler-1")
        fixture.cluster.scalers = [scaler(2), scaler(3)]
        fixture.run(2)
        #expect(fixture.takeActions() == [], "the one before may still have something to say")
        fixture.run(4)
        #expect(fixture.takeActions() == ["launch:auto-1", "launch:auto-2"])
    }

    @Test(
        arguments: [(ScalerRank.reserve, true), (.able, false), (nil, false)]
            as [(ScalerRank?, Bool)])
    func `a lower rank yields to a higher ID, unless a scaler has no rank`(
        other: ScalerRank?, acts: Bool
    ) throws {
        var fixture = ScalerFixture(try testPolicy(), number: 2)
        fixture.cluster.scalers = [scaler(1), scaler(2)]
        fixture.cluster.ranks[scaler(1).id] = other
        fixture.cluster.ranks[scaler(2).id] = .able
        fixture.run(10)
        #expect(fixture.machine.isActing == acts)
        #expect(fixture.cluster.precedesOwn(scaler(1).id) != acts)
    }

    @Test func `a scaler that takes over repeats nothing and continues open actions`() throws {
        var first = ScalerFixture(try testPolicy())
        first.players = 150
        first.run(4)
        first.players = 0
        first.run(22)
        #expect(first.takeActions().filter { $0.hasPrefix("drain") }.count == 2)
        first.becomesReady = false
        first.kill("auto-1")
        first.turn()
        #expect(first.takeActions() == ["launch:auto-5"])
        let state = try shared(&first)

        var second = ScalerFixture(try testPolicy(), number: 2)
        second.now = first.now
        second.provisioned = first.provisioned
        second.cluster.servers = first.cluster.servers
        second.machine.update(second.cluster)
        second.machine.handleSharedState(state, from: scaler(1).id)
        second.run(10)
        #expect(second.takeActions() == [], "auto-5 was asked for, and is there")
        #expect(second.machine.engine.state.target == first.machine.engine.state.target)
        second.run(20)
        #expect(second.takeActions().prefix(2) == ["terminate:auto-5", "launch:auto-6"])
    }

    @Test func `a launch that is asked for again has the same id`() throws {
        var first = ScalerFixture(try testPolicy())
        first.turn()
        var state = try shared(&first)
        for index in state.instances.indices {
            state.instances[index].hasJoined = false
            state.instances[index].enter(.launching, at: monday, "")
        }
        var second = ScalerFixture(try testPolicy(), number: 2)
        second.machine.update(second.cluster)
        second.machine.handleSharedState(state, from: scaler(1).id)
        second.run(6)
        #expect(second.takeActions() == ["launch:auto-1", "launch:auto-2"])
    }

    @Test func `a launch that the previous scaler started is given up in time`()
        throws
    {
        var fixture = ScalerFixture(try testPolicy(), number: 2)
        var state = ScalerState(at: monday, engine: fixture.machine.engine.state)
        (state.revision, state.serial) = (1, 1)
        state.instances = [Instance(id: InstanceID("auto-1"), launchedAt: monday, reason: "")]
        fixture.provisioned["auto-1"] = monday
        fixture.machine.update(fixture.cluster)
        fixture.machine.handleSharedState(state, from: scaler(1).id)
        fixture.run(40)
        #expect(fixture.takeActions().contains("terminate:auto-1"))
    }

    @Test func `a scaler yields to a lower one whose state arrives, even if gossip lacks it`()
        throws
    {
        var fixture = ScalerFixture(try testPolicy(), number: 2)
        fixture.machine.update(fixture.cluster)
        var state = ScalerState(at: monday, engine: fixture.machine.engine.state)
        for revision in 1...20 {
            state.revision = UInt64(revision)
            fixture.machine.handleSharedState(state, from: scaler(1).id)
            fixture.turn()
            #expect(!fixture.machine.isActing)
        }
        state.revision = 30
        fixture.machine.handleSharedState(state, from: scaler(3).id)
        fixture.run(7)
        #expect(fixture.machine.isActing)
    }

    @Test func `older states and one's own change nothing`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.run(10)
        let before = fixture.machine.state
        var state = ScalerState(at: fixture.now, engine: fixture.machine.engine.state)
        state.revision = 1
        fixture.machine.handleSharedState(state, from: scaler(2).id)
        state.revision = 99_999
        fixture.machine.handleSharedState(state, from: scaler(1).id)
        #expect(fixture.machine.state == before && fixture.machine.isActing)
        #expect(fixture.machine.report.counters[.inputsIgnored] == 1)
    }

    @Test func `a scaler that was replaced unnoticed continues from the newer state`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.run(10)
        var state = fixture.machine.state
        state.revision += 5
        state.serial = 70
        fixture.machine.handleSharedState(state, from: scaler(2).id)
        #expect(!fixture.machine.isActing)
        fixture.run(5)
        fixture.kill("auto-1")
        fixture.turn()
        #expect(fixture.takeActions().last == "launch:auto-71")
    }

    @Test func `a sleep, or a clock put ahead, makes no wait shorter`() throws {
        var settings = ScalerSettings()
        settings.lostFor = .seconds(100)
        var fixture = ScalerFixture(try testPolicy(), settings: settings)
        fixture.run(5)
        fixture.change("auto-1") { ($0.state, $0.isInView, $0.rooms) = (.failed, false, 8) }
        fixture.run(5)
        fixture.now = fixture.now + .seconds(5_000)
        // The wait starts anew, because the server may have had rooms again in between.
        fixture.run(99)
        #expect(!fixture.takeActions().contains("terminate:auto-1"))
        fixture.run(6)
        #expect(fixture.takeActions() == ["terminate:auto-1"])
        #expect(fixture.machine.report.counters[.takeOvers] == 2)
    }

    @Test(arguments: ["sleeps", "is restarted"])
    func `a rule's time does not run while the scaler`(does: String) throws {
        let rules = """
            [{name: more, when: players > 100, for: 5s, do: up 1},
            {name: fewer, when: players < 20, for: 120s, do: down 1}]
            """
        let policy = try testPolicy(
            "thresholds: {cooldown: {up: 60s, down: 60s}, rules: \(rules)}", active: "thresholds",
            limits: "{min: 1, max: 6}")
        var fixture = ScalerFixture(policy)
        fixture.players = 150
        fixture.run(12)
        #expect(fixture.takeActions() == ["launch:auto-1", "launch:auto-2"])
        fixture.players = 0
        fixture.run(100)
        let state = try shared(&fixture)
        fixture.now = fixture.now + .seconds(600)
        if does == "is restarted" {
            fixture.machine = ScalerMachine(policy, at: fixture.now)
            fixture.machine.restore(state)
        }
        fixture.run(15)
        #expect(fixture.takeActions() == [])
        fixture.run(10)
        #expect(fixture.takeActions() == ["drain:auto-2", "terminate:auto-2"])
    }

    @Test func `a restarted scaler finds what it launched`() throws {
        var first = ScalerFixture(try testPolicy())
        first.players = 150
        first.run(5)
        let bytes = try shared(&first).encode()
        var second = ScalerFixture(try testPolicy())
        second.now = first.now
        second.provisioned = first.provisioned
        second.machine.restore(try #require(ScalerState(decoding: bytes)))
        second.run(3)
        second.cluster.servers = first.cluster.servers
        second.players = 150
        second.run(30)
        #expect(second.takeActions() == [])
        #expect(second.machine.report.instances.map(\.state) == [.ready, .ready, .ready, .ready])
    }

    @Test func `a restart ends the wait of a crash loop, but not its count`() throws {
        var first = ScalerFixture(try testPolicy())
        first.run(5)
        var state = try shared(&first)
        state.backoff = LaunchBackoff(earlyEnds: 5, failedAt: state.at, wait: .seconds(40))
        var second = ScalerFixture(try testPolicy())
        second.now = first.now
        second.machine.restore(state)
        #expect(second.machine.roster.backoff.wait == .zero)
        #expect(second.machine.roster.backoff.earlyEnds == 5)
    }

    @Test func `a starting server that ended with the scaler is no failed launch`() throws {
        var first = ScalerFixture(try testPolicy())
        first.run(5)
        var state = try shared(&first)
        state.instances[1].enter(.launching, at: first.now, "")
        var second = ScalerFixture(try testPolicy())
        second.now = first.now
        second.machine.restore(state)
        second.run(7)
        #expect(second.takeActions() == ["launch:auto-3", "launch:auto-4"])
        #expect(second.machine.report.counters[.launchesFailed] == 0)
    }

    @Test func `launches that a shutdown broke do not delay those after the reboot`() throws {
        var first = ScalerFixture(try testPolicy())
        first.run(5)
        var state = try shared(&first)
        state.backoff = LaunchBackoff(failures: 1, failedAt: first.now, wait: .seconds(60))
        var second = ScalerFixture(try testPolicy())
        second.now = first.now
        second.machine.restore(state)
        second.run(7)
        #expect(second.takeActions() == ["launch:auto-3", "launch:auto-4"])
    }

    @Test func `servers that are only in the restored state do not count as serving`() throws {
        let policy = try testPolicy("buffer: {of: players, free: 20, hold: 0s}")
        var first = ScalerFixture(policy)
        first.players = 150
        first.run(5)
        let bytes = try shared(&first).encode()
        var second = ScalerFixture(policy)
        second.now = first.now
        second.machine.restore(try #require(ScalerState(decoding: bytes)))
        // Two servers have failed since, and no node knows them any more. Two would be enough now.
        second.provisioned = first.provisioned.filter { $0.key < "auto-3" }
        second.cluster.servers = first.cluster.servers.filter { $0.name < "auto-3" }
        second.run(30)
        #expect(second.takeActions() == [])
        #expect(second.machine.report.instances.map(\.state) == [.ready, .ready])
    }

    // MARK: The state as bytes

    @Test func `a state is equal after encoding and decoding`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.players = 150
        fixture.run(30)
        fixture.kill("auto-1")
        fixture.becomesReady = false
        fixture.run(40)
        let state = try shared(&fixture)
        #expect(state.starts.count == 4 && state.versions.records.count == 1)
        #expect(ScalerState(decoding: state.encode()) == state)
    }

    @Test func `the stored format of a state does not change unnoticed`() throws {
        var state = ScalerState(
            at: Moment(seconds: 1000), engine: PolicyEngine(try testPolicy()).state)
        (state.revision, state.serial, state.starts) = (7, 3, [.milliseconds(1500)])
        var instance = Instance(
            id: InstanceID("auto-3"), launchedAt: Moment(seconds: 900), version: "1.2",
            reason: "more")
        (instance.isRequested, instance.hasJoined) = (true, true)
        instance.enter(.ready, at: Moment(seconds: 901), "ready")
        state.instances = [instance]
        var version = VersionRecord(
            version: "1.2", standing: .trusted, since: Moment(seconds: 900))
        version.readySince = Moment(seconds: 901)
        version.successes = 1
        state.versions.records = [version]
        let text = String(decoding: state.encode(), as: UTF8.self)
        #expect(text == Self.golden)
        let older = text.replacing(#","leavesByItself":false"#, with: "")
            .replacing(#""day":0"#, with: #""failures":0,"day":0"#)
        #expect(older != text && ScalerState(decoding: Array(older.utf8)) == state)
    }

    private static let golden =
        #"{"format":1,"revision":"7","at":1000000,"serial":"3","#
        + #""engine":{"timers":[],"highs":[],"lows":[],"players":[],"reversals":[],"collapses":[],"day":0,"spent":0.0},"#
        + #""instances":[{"id":"auto-3","phase":"ready","since":901000,"reason":"ready","launchedAt":900000,"version":"1.2","isAsked":true,"hasJoined":true,"wasInView":false,"isTold":false,"isOrphan":false,"leavesByItself":false}],"#
        + #""starts":[1500],"failedAt":null,"#
        + #""versions":[{"version":"1.2","standing":"trusted","since":900000,"readySince":901000,"successes":1,"failures":0,"erringSince":null,"reason":""}]}"#

    @Test func `an invalid state is refused`() throws {
        var fixture = ScalerFixture(try testPolicy())
        fixture.run(5)
        let bytes = try shared(&fixture).encode()
        var generator = SplitMix64(seed: testSeed)
        for _ in 0..<300 {
            var changed = bytes
            for _ in 0..<Int.random(in: 1...4, using: &generator) {
                let place = Int.random(in: 0..<changed.count, using: &generator)
                switch Int.random(in: 0..<3, using: &generator) {
                case 0: changed[place] = .random(in: 0...255, using: &generator)
                case 1: changed.removeSubrange(place..<min(changed.count, place + 9))
                default: changed.insert(contentsOf: "-99999999999".utf8, at: place)
                }
            }
            guard let state = ScalerState(decoding: changed) else { continue }
            var other = ScalerFixture(try testPolicy(), number: 2)
            other.machine.update(other.cluster)
            other.machine.handleSharedState(state, from: scaler(1).id)
            other.run(8)
        }
        #expect(ScalerState(decoding: []) == nil)
        #expect(ScalerState(decoding: Array("{\"format\":2}".utf8)) == nil)
    }
}
