package import JSON

/// A server that the scaler launched or found.
package struct InstanceReport: AdminReport {
    package var instance: String
    /// The member's name in the cluster; nil until the server has joined.
    package var node: String?
    /// `launching`, `ready`, `draining`, `stopping`.
    package var state: String
    package var ageSeconds: Int

    package init(instance: String, node: String?, state: String, ageSeconds: Int) {
        self.instance = instance
        self.node = node
        self.state = state
        self.ageSeconds = ageSeconds
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("instance", instance)
        writer.member("node", node)
        writer.member("state", state)
        writer.member("age_seconds", ageSeconds)
        writer.endObject()
    }
}
