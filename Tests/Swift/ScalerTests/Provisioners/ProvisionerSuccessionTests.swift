import Provisioners
import Synchronization
import Testing

@Suite struct ProvisionerSuccessionTests {
    private final class Cloud: Provisioner {
        struct State {
            var machines: [String] = []
            var isDown = false
            var lists = 0
        }

        let state: Mutex<State>

        let scope: ProvisionerScope

        init(_ machine: String) {
            state = Mutex(State(machines: [machine]))
            scope = ProvisionerScope(text: machine)
        }

        var source: ProvisionerSuccession.Source { .init(self, scope: scope) }

        func launch(_ request: LaunchRequest) -> String {
            state.withLock { $0.machines.append(request.instance.name) }
            return ""
        }

        func list() throws(ProvisionerError) -> [ListedInstance] {
            let present = state.withLock { state in
                state.lists += 1
                return state
            }
            guard !present.isDown else { throw .failed("down") }
            return present.machines.map { ListedInstance(id: InstanceID($0)) }
        }

        func terminate(_ instance: InstanceID) {
            state.withLock { $0.machines.removeAll { $0 == instance.name } }
        }
    }

    private let old = Cloud("auto-1")
    private let new = Cloud("auto-2")
    private let first = InstanceID("auto-1")

    /// Lists until the former provisioner's answer gives such a list.
    private func list(
        _ succession: ProvisionerSuccession, expecting known: [InstanceID: ProvisionerScope],
        until isExpected: ([ListedInstance]) -> Bool
    ) async throws {
        let end = ContinuousClock.now + .seconds(30)
        while !isExpected(try await succession.list(expecting: known)) {
            try #require(.now < end)
            await Task.yield()
        }
    }

    @Test func `a former provisioner lists and ends its machines`() async throws {
        let succession = ProvisionerSuccession(old.source)
        succession.replace(by: new.source)
        let known = [first: old.scope]
        #expect(try await succession.list(expecting: known).map(\.id.name) == ["auto-2", "auto-1"])
        try await list(succession, expecting: known) {
            $0.last?.id == first && $0.last?.doubt == nil
        }
        try await succession.terminate(first, in: old.scope)
        #expect(old.state.withLock { $0.machines } == [])
        try await list(succession, expecting: known) { $0.map(\.id.name) == ["auto-2"] }
    }

    @Test func `it is left alone while the current one lists its machines`() async throws {
        let succession = ProvisionerSuccession(new.source, former: [old.source])
        let listed = try await succession.list(expecting: [InstanceID("auto-2"): old.scope])
        #expect(listed.map(\.scope) == [new.scope])
        #expect(old.state.withLock { $0.lists } == 0)
    }

    @Test func `a machine that appears after the replacement is found`() async throws {
        let succession = ProvisionerSuccession(old.source)
        _ = try await succession.launch(LaunchRequest(InstanceID("auto-3"), join: []))
        succession.replace(by: new.source)
        try await list(succession, expecting: [:]) { $0.contains { $0.id.name == "auto-3" } }
    }

    @Test func `its machines stay listed while it fails, also after a restart`() async throws {
        old.state.withLock { $0.isDown = true }
        let succession = ProvisionerSuccession(new.source, former: [old.source])
        try await list(succession, expecting: [first: old.scope]) {
            $0.map(\.doubt) == [nil, "down"]
        }
    }

    @Test func `the machine of an unknown provisioner is neither forgotten nor ended elsewhere`()
        async throws
    {
        let succession = ProvisionerSuccession(new.source)
        #expect(try await succession.list(expecting: [first: old.scope]).last?.doubt != nil)
        await #expect(throws: ProvisionerError.self) {
            try await succession.terminate(first, in: old.scope)
        }
    }
}
