import Admin
import Link

/// Records the entries of a launched server in a scaler's audit log. A log of the server's own would
/// vanish with its container, and no operator would look there.
struct ScalerAudit: AuditSink {
    let queries: NodeQueries

    /// The parameter with the server's name and the event's name. The other parameters are the
    /// event's fields, each with a digit for its position in front.
    private static let title = "title"

    func record(_ event: AuditEvent) async throws {
        var parameters = [Self.title: "\(queries.name) \(event.name)"]
        for (index, field) in event.fields.enumerated() {
            parameters["\(index)\(field.key)"] = field.value
        }
        do throws(AdminRefusal) {
            _ = try await queries.askScalers(NodeQuery(.audit, parameters))
        } catch {
            // A recovery must be possible when all scalers are lost.
            guard event.fields.first?.value != AdminAction.recover(lost: []).name else { return }
            throw AuditFault("it is the scaler's, and \(error.reason)")
        }
    }

    /// As in a local log, a note that can't be written stops nothing.
    func note(_ event: AuditEvent) { Task { try? await record(event) } }

    /// Writes the entry that a server has sent to this node.
    static func answer(_ query: NodeQuery, with audit: AuditLog?, on node: String) async
        -> NodeAnswer
    {
        var fields = query.parameters
        let title = fields.removeValue(forKey: title)?.split(separator: " ", maxSplits: 1) ?? []
        guard title.count == 2 else { return .refused(.invalid, "the entry has no title") }
        guard let audit else {
            return .refused(.unavailable, "\(node) has none")
        }
        var event = AuditEvent(String(title[1]), [("server", String(title[0]))])
        for (key, value) in fields.sorted(by: { $0.key < $1.key }) {
            event.fields.append((String(key.dropFirst()), value))
        }
        do {
            try await audit.record(event)
            return .json(Array("{}".utf8))
        } catch { return .refused(.unavailable, "\(node) reports: \(error)") }
    }
}
