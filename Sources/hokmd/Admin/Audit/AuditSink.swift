/// Where the admin port records what operators do: this node's audit log, or that of another node.
package protocol AuditSink: Sendable {
    /// Returns once the event is on disk.
    func record(_ event: AuditEvent) async throws
    /// Records the event soon, if that is possible.
    func note(_ event: AuditEvent)
}
