package import NIOCore

/// What a provisioner needs from the node that runs the scaler.
package struct ProvisionerContext: Sendable {
    /// The name of the cluster.
    package var cluster: String
    /// Runs the connections to an engine.
    package var loop: any EventLoop
    /// Returns the value of an environment variable. Engines pass addresses and credentials in them.
    package var environment: @Sendable (String) -> String?
    /// The waits between the attempts of a request to an engine.
    var backOff = EngineBackOff()

    package init(
        cluster: String, loop: any EventLoop, environment: @escaping @Sendable (String) -> String?
    ) {
        self.cluster = cluster
        self.loop = loop
        self.environment = environment
    }
}
