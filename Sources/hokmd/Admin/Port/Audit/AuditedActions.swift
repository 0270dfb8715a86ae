internal import Calls
internal import Core
internal import Logging
internal import Platform
internal import Synchronization

/// Carries out operators' actions and records each one in the audit log, first the request and then
/// the outcome. An action that can't be recorded is refused.
final class AuditedActions: Sendable {
    /// Nil if the node has no audit log. Actions are then only in the daemon's log.
    private let audit: (any AuditSink)?
    private let log: Logger
    /// One refused request per second is logged, so that a client can't fill the disk with them.
    private let refusals = Mutex(LogThrottle<String>(interval: .seconds(1)))
    private let logins = Mutex(AuditedActions.loginThrottle)

    /// Browsers and scrapers open new connections all the time, and an entry for each login would push the
    /// actions out of the log. The first login of a sender is always recorded.
    static let loginThrottle = LogThrottle<Requester>(
        interval: .seconds(600), kindsMax: 1_024, overflow: .admitted)

    init(audit: (any AuditSink)?, log: Logger) {
        self.audit = audit
        self.log = log
    }

    func perform<Outcome>(
        _ fields: [(key: String, value: String)], _ action: () async throws(AdminRefusal) -> Outcome
    ) async throws(AdminRefusal) -> Outcome {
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
            let done = try await action()
            await conclude(fields + [("outcome", "done")])
            return done
        } catch {
            await conclude(
                fields + [("outcome", error.code.rawValue), ("reason", error.reason)])
            throw error
        }
    }

    /// Records a request that the admin port refused.
    func refused(_ status: Int, path: String, of requester: Requester) {
        let now = SystemClock.monotonic
        guard let suppressed = refusals.withLock({ $0.admit("denied", now: now) }) else { return }
        var fields = [(key: "status", value: "\(status)"), ("path", String(path.prefix(100)))]
        fields += requester.fields
        fields.append(("suppressed", "\(suppressed)"))
        log.warning("admin request refused", metadata: metadata(fields))
        audit?.note(AuditEvent("denied", fields))
    }

    /// Records a request with a valid token, unless one of this sender was recorded recently.
    func loggedIn(_ requester: Requester) {
        guard let audit, logins.withLock({ $0.admit(requester, now: SystemClock.monotonic) }) != nil
        else { return }
        audit.note(AuditEvent("login", requester.fields))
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

/// The sender of a request, as the audit log records it.
struct Requester: Hashable, Sendable {
    /// The client's IP address.
    var address: String
    /// The name of the client's token.
    var name: String?
    /// The name that the client gave itself. It counts only if the token has none.
    var claimed: String?

    var fields: [(key: String, value: String)] {
        if let name { return [("from", address), ("by", name)] }
        if let claimed { return [("from", address), ("claimed", claimed)] }
        return [("from", address)]
    }
}
