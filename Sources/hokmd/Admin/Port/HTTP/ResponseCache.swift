internal import Calls
internal import Synchronization

/// Stores responses for a short time, and lets requests for the same target share one computation.
/// So a hundred open dashboards cause as many queries as one.
final class ResponseCache: Sendable {
    private enum Entry {
        case computing(Task<AdminResponse, Never>)
        case stored(AdminResponse, until: ContinuousClock.Instant)

        var expiry: ContinuousClock.Instant? {
            if case .stored(_, let until) = self { until } else { nil }
        }
    }

    private struct State {
        var entries: [String: Entry] = [:]
        /// Counts the calls of `removeAll`, so that a computation from before one is not stored.
        var generation = 0
    }

    /// At most 16 MiB of forwarded answers.
    static let entriesMax = 64
    /// An error is stored only briefly, so that pages recover soon after its cause has ended.
    static let errorLifetime = Duration.seconds(1)

    private let state = Mutex(State())
    private let now: @Sendable () -> ContinuousClock.Instant

    init(now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }) {
        self.now = now
    }

    /// Returns the stored response, or the task that computes it.
    func reply(
        for target: String, lifetime: Duration,
        compute: @escaping @Sendable () async -> AdminResponse
    ) -> AdminReply {
        let now = now()
        return state.withLock { state in
            switch state.entries[target] {
            case .stored(let response, let until) where now < until: return .ready(response)
            case .computing(let task): return .later { await task.value }
            case .stored, nil: break
            }
            guard Self.makeRoom(in: &state.entries, now: now) else {
                let refusal = AdminRefusal(.unavailable, "too many queries are under way")
                return .ready(AdminResponse(refusal))
            }
            let task = Task { [generation = state.generation] in
                let response = await compute()
                store(response, for: target, lifetime: lifetime, generation: generation)
                return response
            }
            state.entries[target] = .computing(task)
            return .later { await task.value }
        }
    }

    func removeAll() {
        state.withLock { $0 = State(generation: $0.generation + 1) }
    }

    private func store(
        _ response: AdminResponse, for target: String, lifetime: Duration, generation: Int
    ) {
        let until = now() + (response.status == 200 ? lifetime : Self.errorLifetime)
        state.withLock { state in
            if state.generation == generation {
                state.entries[target] = .stored(response, until: until)
            }
        }
    }

    /// Returns false if the cache is full of computations.
    private static func makeRoom(
        in entries: inout [String: Entry], now: ContinuousClock.Instant
    ) -> Bool {
        entries = entries.filter { $0.value.expiry.map { now < $0 } ?? true }
        guard entries.count >= entriesMax else { return true }
        let stored = entries.compactMap { target, entry in entry.expiry.map { (target, $0) } }
        guard let (target, _) = stored.min(by: { $0.1 < $1.1 }) else { return false }
        entries[target] = nil
        return true
    }
}
