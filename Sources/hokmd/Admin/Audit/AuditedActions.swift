internal import Logging
internal import Synchronization

/// Carries out operators' actions and records each one in the audit log, first the request and then
/// the outcome. An action that can't be recorded is refused.
struct AuditedActions: Sendable {
    /// Nil if the node has no audit log. Actions are then only in the daemon's log.
    var audit: AuditLog?
    var log: Logger
    private let throttle = RefusalThrottle()

    init(audit: AuditLog?, log: Logger) {
        self.audit = audit
        self.log = log
    }

    func perform(
        _ action: AdminAction, on source: any AdminSource, peer: String
    ) async throws(AdminRefusal) -> String {
        var fields: [(key: String, value: String)] = [("action", action.name)]
        if let subject = action.subject { fields.append(("subject", subject)) }
        fields.append(("from", peer))
        if let audit {
            do {
                try await audit.record(AuditEvent("action", fields))
            } catch {
                throw AdminRefusal(
                    .unaudited, "refused, as the audit log cannot be written: \(error)")
            }
        }
        log.notice("admin action", metadata: metadata(fields))
        do throws(AdminRefusal) {
            let done = try await source.perform(action)
            await conclude(fields + [("outcome", "done")])
            return done
        } catch {
            await conclude(
                fields + [("outcome", error.code.rawValue), ("reason", error.reason)])
            throw error
        }
    }

    /// Records a request that the admin port refused.
    func refused(_ status: Int, path: String, peer: String) {
        guard let suppressed = throttle.next(at: SystemClock.nanoseconds) else { return }
        let fields = [
            ("status", "\(status)"), ("path", String(path.prefix(100))), ("from", peer),
            ("suppressed", "\(suppressed)"),
        ].map { (key: $0.0, value: $0.1) }
        log.warning("admin request refused", metadata: metadata(fields))
        audit?.note(AuditEvent("denied", fields))
    }

    /// Records a valid token on a new connection.
    func loggedIn(peer: String) {
        audit?.note(AuditEvent("login", [("from", peer)]))
    }

    private func conclude(_ fields: [(key: String, value: String)]) async {
        // The action is complete. If this entry fails, the node raises an alarm and the log records
        // a gap.
        try? await audit?.record(AuditEvent("action ended", fields))
    }

    private func metadata(_ fields: [(key: String, value: String)]) -> Logger.Metadata {
        Logger.Metadata(fields.map { ($0.key, "\($0.value)") }) { first, _ in first }
    }
}

/// Limits the log to one refused request per second, so that a client can't fill the disk with
/// them.
private final class RefusalThrottle: Sendable {
    private struct State {
        var last = Int64.min
        var suppressed = 0
    }

    private static let interval: Int64 = 1_000_000_000
    private let state = Mutex(State())

    /// How many refusals were skipped since the last recorded one; nil if this one is to be skipped
    /// too.
    func next(at time: Int64) -> Int? {
        state.withLock { state in
            guard state.last == .min || time - state.last >= Self.interval else {
                state.suppressed += 1
                return nil
            }
            defer {
                state.last = time
                state.suppressed = 0
            }
            return state.suppressed
        }
    }
}
