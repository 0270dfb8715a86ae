import Policy
import TestSupport
import Testing

@testable import Scaler

@Suite struct BadReleaseTests {
    private func fixture(choosesVersion: Bool = true) throws -> ScalerFixture {
        var settings = ScalerSettings()
        settings.choosesVersion = choosesVersion
        var fixture = ScalerFixture(try testPolicy(), settings: settings)
        fixture.run(5)
        _ = fixture.takeActions()
        return fixture
    }

    /// Runs the scaler for some seconds. Each server answers ten requests a second, of which
    /// `failing` gives the share that fails for each version.
    private func run(_ fixture: inout ScalerFixture, _ seconds: Int, failing: [String: Double]) {
        for _ in 0..<seconds {
            let total = fixture.now.seconds - monday.seconds
            for server in fixture.cluster.servers where server.state == .ready {
                let errors = Double(total) * 10 * (failing[server.version] ?? 0)
                fixture.machine.receive(
                    [.requests: Double(total) * 10, .errors: errors], from: server.name,
                    at: fixture.now)
            }
            fixture.turn()
        }
    }

    @Test func `a version whose requests fail is rolled back`() throws {
        var fixture = try fixture()
        fixture.version = "2.0"
        fixture.kill("auto-1")
        fixture.turn()
        #expect(fixture.takeActions() == ["launch:auto-3"])
        _ = fixture.takeEffects()
        run(&fixture, 30, failing: ["2.0": 0.2])
        #expect(fixture.takeActions() == [], "it may pass")
        run(&fixture, 10, failing: ["2.0": 0.2])
        let effects = fixture.takeEffects()
        let launch = try #require(fixture.performed.first)
        #expect(launch.version == "1.0")
        #expect(fixture.takeActions() == ["launch:auto-4", "drain:auto-3", "terminate:auto-3"])
        #expect(effects.contains(.weigh(node: "auto-3", weight: 0)))
        #expect(effects.contains(.alarm(.scalerBadRelease, isRaised: true)))
        let reasons = effects.compactMap { effect -> String? in
            guard case .audit(let action) = effect, action.id == .init(.rollBack, "2.0") else {
                return nil
            }
            return action.reason
        }
        #expect(reasons == ["20 % of its requests fail"])
    }

    @Test func `errors that all versions have are no fault of the new one`() throws {
        var fixture = try fixture()
        fixture.version = "2.0"
        fixture.kill("auto-1")
        fixture.turn()
        run(&fixture, 80, failing: ["2.0": 0.2, "1.0": 0.15])
        #expect(fixture.takeActions() == ["launch:auto-3"])
    }

    @Test func `a version that was watched to the end is trusted`() throws {
        var fixture = try fixture()
        fixture.version = "2.0"
        fixture.kill("auto-1")
        fixture.turn()
        run(&fixture, 65, failing: [:])
        run(&fixture, 65, failing: ["2.0": 0.5])
        #expect(fixture.takeActions() == ["launch:auto-3"])
        #expect(fixture.machine.state.versions.records.map(\.standing) == [.trusted, .trusted])
    }

    @Test func `a version whose servers do not become ready is rolled back`() throws {
        var fixture = try fixture()
        fixture.becomesReady = false
        fixture.kill("auto-1")
        for number in 3...4 {
            for _ in 0..<60
            where !fixture.performed.contains(where: { $0.id.subject == "auto-\(number)" }) {
                fixture.turn()
            }
            fixture.cluster.servers.append(
                .init(name: "auto-\(number)", version: "2.0", state: .joining, isInView: false))
            fixture.run(22)
        }
        #expect(fixture.machine.state.versions.records.map(\.standing) == [.trusted, .bad])
        fixture.becomesReady = true
        fixture.run(20)
        #expect(fixture.performed.last { $0.id.kind == .launch }?.version == "1.0")
        #expect(fixture.machine.servers.ready == 2)
    }

    @Test func `a version of which no server ever joins is known by the provisioner's list`() throws
    {
        var fixture = try fixture()
        (fixture.becomesReady, fixture.listsVersions, fixture.version) = (false, true, "2.0")
        fixture.kill("auto-1")
        fixture.run(70)
        #expect(fixture.machine.state.versions.records.map(\.version) == ["1.0", "2.0"])
        #expect(fixture.machine.state.versions.records.last?.standing == .bad)
        let reasons = fixture.takeEffects().compactMap { effect -> String? in
            guard case .audit(let action) = effect, action.id.kind == .rollBack else { return nil }
            return action.reason
        }
        #expect(reasons == ["2 of its servers did not become ready"])
        #expect(fixture.performed.last { $0.id.kind == .launch }?.version == "1.0")
    }

    @Test func `after launches that fail in a row the former version is asked for`() throws {
        var fixture = try fixture()
        fixture.answer = .refused("it ended at once")
        fixture.kill("auto-1")
        fixture.run(30)
        let versions = fixture.performed.filter { $0.id.kind == .launch }.map(\.version)
        #expect(versions.count >= 3, "\(versions)")
        #expect(versions.prefix(2) == [nil, nil])
        #expect(versions.dropFirst(2).allSatisfy { $0 == "1.0" }, "\(versions)")
        fixture.answer = .accepted()
        fixture.run(40)
        #expect(fixture.machine.servers.ready == 2)
        fixture.kill("auto-2")
        fixture.turn()
        #expect(fixture.performed.last { $0.id.kind == .launch }?.version == nil, "newest again")
    }

    @Test func `a bad version serves on as long as there is nothing else`() throws {
        var fixture = try fixture(choosesVersion: false)
        fixture.version = "2.0"
        fixture.kill("auto-1")
        fixture.kill("auto-2")
        fixture.turn()
        run(&fixture, 50, failing: ["2.0": 0.9])
        let actions = fixture.takeActions()
        #expect(fixture.machine.state.versions.records.last?.standing == .bad)
        #expect(!actions.contains("drain:auto-3") && !actions.contains("drain:auto-4"))
        #expect(!fixture.takeEffects().contains { if case .weigh = $0 { true } else { false } })
    }

    @Test(.tier(.check))
    func `an hour after a roll-back the newest version is tried once more`() throws {
        var fixture = try fixture()
        fixture.version = "2.0"
        fixture.kill("auto-1")
        fixture.turn()
        run(&fixture, 45, failing: ["2.0": 0.2])
        _ = fixture.takeActions()
        for (seconds, version) in [(3_000, "1.0"), (700, nil), (10, "1.0")] {
            fixture.run(seconds)
            fixture.performed.removeAll()
            fixture.kill(fixture.provisioned.keys.sorted()[0])
            fixture.turn()
            #expect(fixture.performed.first { $0.id.kind == .launch }?.version == version)
        }
        fixture.version = "3.0"
        fixture.run(3_700)
        fixture.kill(fixture.provisioned.keys.sorted()[0])
        fixture.run(100)
        #expect(fixture.machine.state.versions.records.map(\.version) == ["1.0", "2.0", "3.0"])
        #expect(fixture.machine.state.versions.records.last?.standing == .trusted)
    }
}
