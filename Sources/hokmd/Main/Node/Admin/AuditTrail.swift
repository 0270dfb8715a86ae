import Admin
import AdminRoutes
import Calls
import NodeAdmin
import Synchronization

/// Where this node records actions: in its own audit log, or in a scaler's.
final class AuditTrail: Sendable {
    /// Set on a launched server. A log of its own would vanish with its container, and no operator
    /// would look there.
    let remote: (any AuditSink)?
    private let openLog = Mutex<AuditLog?>(nil)

    init(_ queries: NodeQueries, isAtScaler: Bool) {
        remote = isAtScaler ? ScalerAudit(queries: queries) : nil
    }

    /// This node's log; nil without one, and while the admin port is not served.
    var log: AuditLog? {
        get { openLog.withLock { $0 } }
        set { openLog.withLock { $0 = newValue } }
    }

    var sink: (any AuditSink)? { remote ?? log }
}

private struct ScalerAudit: AuditSink {
    let queries: NodeQueries

    func record(_ event: AuditEvent) async throws {
        var call = RecordAuditEntry()
        call.server = queries.name
        call.event = event.name
        call.details = event.fields
        do throws(AdminRefusal) {
            _ = try await queries.ask(call)
        } catch {
            // A recovery must be possible when all scalers are lost.
            guard event.fields.first?.value != Recover.route.action else { return }
            throw AuditFault("it is the scaler's, and \(error.reason)")
        }
    }

    /// As in a local log, a note that can't be written stops nothing.
    func note(_ event: AuditEvent) { Task { try? await record(event) } }
}
