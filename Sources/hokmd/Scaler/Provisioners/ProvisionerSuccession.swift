internal import Synchronization

/// The policy's provisioner together with those that it has replaced. The current one launches.
///
/// A machine belongs to the provisioner that has last listed it, or else to the one that got its launch. Only that
/// one ends it, and the machine stays in the list until that one has answered without it. So no rented machine is
/// forgotten. Former provisioners are asked in the background, so that a dead one delays nothing.
package final class ProvisionerSuccession: Sendable {
    package struct Source: Sendable {
        let scope: ProvisionerScope
        let provisioner: any Provisioner

        package init(_ provisioner: any Provisioner, scope: ProvisionerScope) {
            self.provisioner = provisioner
            self.scope = scope
        }

        func list() async throws(ProvisionerError) -> [ListedInstance] {
            try await provisioner.list().map { listed in
                var instance = listed
                instance.mayBeForeign = !provisioner.hasPrivateList
                instance.scope = scope
                return instance
            }
        }
    }

    private struct Former {
        let source: Source
        /// Nil until it has answered.
        var answer: Result<[ListedInstance], ProvisionerError>?
        var isAsking = false
        /// It is asked until then, because a server may appear whose launch the scaler has given up.
        var watchedUntil = ContinuousClock.now
    }

    private struct State {
        var current: Source
        var hasLaunched = false
        var former: [ProvisionerScope: Former] = [:]
    }

    private let state: Mutex<State>

    /// A provider may list a server so long after the call that has launched it.
    private static let latenessMax = Duration.seconds(900)
    private static let unknown = "the configuration no longer has its settings"

    /// - Parameter former: the latest comes first.
    package init(_ current: Source, former: [Source] = []) {
        var first = State(current: current)
        for source in former.reversed() where source.scope != current.scope {
            first.former[source.scope] = Former(source: source)
        }
        state = Mutex(first)
    }

    package var current: any Provisioner { state.withLock { $0.current.provisioner } }

    package func replace(by new: Source) {
        state.withLock { state in
            defer { state.current = new }
            guard new.scope != state.current.scope else { return }
            var former = Former(source: state.current)
            if state.hasLaunched { former.watchedUntil = .now + Self.latenessMax }
            state.former[state.current.scope] = former
            state.hasLaunched = state.former.removeValue(forKey: new.scope) != nil
        }
    }

    package func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String {
        state.withLock { $0.hasLaunched = true }
        return try await current.launch(request)
    }

    /// - Parameter known: the machines of the scaler's state, each with its provisioner.
    /// - Throws: only if the current provisioner fails.
    package func list(expecting known: [InstanceID: ProvisionerScope])
        async throws(ProvisionerError) -> [ListedInstance]
    {
        let asked = state.withLock { $0.current }
        var instances = try await asked.list()
        var found = Set(instances.map(\.id))
        let missing = known.filter { $1 != asked.scope && !found.contains($0) }
        let answers = askFormer(needing: Set(missing.values))
        for (scope, answer) in answers {
            guard case .success(let listed)? = answer else { continue }
            // A machine that two of them list keeps its provisioner.
            for instance in listed where missing[instance.id, default: scope] == scope {
                if found.insert(instance.id).inserted { instances.append(instance) }
            }
        }
        for (id, scope) in missing where !found.contains(id) {
            var assumed = ListedInstance(id: id)
            assumed.scope = scope
            assumed.mayBeForeign = source(of: scope)?.provisioner.hasPrivateList != true
            switch answers[scope] {
            case .success??: continue
            case .failure(let error)??: assumed.doubt = "\(error)"
            case .some(nil): assumed.doubt = "it has not answered"
            case nil: assumed.doubt = Self.unknown
            }
            instances.append(assumed)
        }
        return instances
    }

    /// - Parameter scope: the provisioner of the machine; nil for the current one.
    package func terminate(_ instance: InstanceID, in scope: ProvisionerScope?)
        async throws(ProvisionerError)
    {
        guard let scope else { return try await current.terminate(instance) }
        guard let source = source(of: scope) else {
            throw .failed("its provisioner was replaced, and \(Self.unknown)")
        }
        try await source.provisioner.terminate(instance)
    }

    private func source(of scope: ProvisionerScope) -> Source? {
        state.withLock { $0.current.scope == scope ? $0.current : $0.former[scope]?.source }
    }

    /// Requests a new list from each former provisioner that may have machines, and returns their latest answers.
    private func askFormer(needing needed: Set<ProvisionerScope>)
        -> [ProvisionerScope: Result<[ListedInstance], ProvisionerError>?]
    {
        state.withLock { state in
            for (scope, var former) in state.former {
                if needed.contains(scope) { former.watchedUntil = .now + Self.latenessMax }
                if .now >= former.watchedUntil {
                    former.answer = nil
                } else if !former.isAsking {
                    former.isAsking = true
                    Task { [source = former.source] in await ask(source) }
                }
                state.former[scope] = former
            }
            return state.former.mapValues(\.answer)
        }
    }

    private func ask(_ source: Source) async {
        let answer: Result<[ListedInstance], ProvisionerError>
        do { answer = .success(try await source.list()) } catch { answer = .failure(error) }
        state.withLock { state in
            state.former[source.scope]?.answer = answer
            state.former[source.scope]?.isAsking = false
        }
    }
}
