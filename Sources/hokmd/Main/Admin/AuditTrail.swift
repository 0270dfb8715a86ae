import Admin
import Synchronization

/// Where this node records actions: in its own audit log, or in a scaler's.
final class AuditTrail: Sendable {
    /// Set on a launched server, which has no log of its own.
    let remote: ScalerAudit?
    private let openLog = Mutex<AuditLog?>(nil)

    init(remote: ScalerAudit?) { self.remote = remote }

    /// This node's log; nil without one, and while `AdminService` does not serve.
    var log: AuditLog? {
        get { openLog.withLock { $0 } }
        set { openLog.withLock { $0 = newValue } }
    }

    var sink: (any AuditSink)? { remote ?? log }
}
