/// A request to start a server.
package struct LaunchRequest: Equatable, Sendable {
    /// The server's name, also as a member of the cluster. It makes the request idempotent.
    package var instance: InstanceID
    /// The version to run; nil for the provisioner's default.
    package var version: String?
    /// Labels by which operators find the server, for instance in a cloud's console.
    package var labels: [String: String]
    /// Gossip addresses of members through which the server joins the cluster.
    package var join: [String]

    package init(
        _ instance: InstanceID, version: String? = nil, labels: [String: String] = [:],
        join: [String] = []
    ) {
        self.instance = instance
        self.version = version
        self.labels = labels
        self.join = join
    }
}
