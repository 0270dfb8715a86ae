package import Core
package import NIOCore

/// Starts and ends servers for the scaler, for instance as local processes, as systemd units or in
/// a cloud.
///
/// A new provisioner implements this protocol and gets a case in `ProvisionerPlan`.
///
/// Every call MUST return within a time limit of its own. It may be repeated, after a restart or by
/// another scaler that can't know how far the first one came.
package protocol Provisioner: Sendable {
    /// Starts a server with the requested name. Returns when the server was started, not when it is
    /// ready. If one of this name already exists, the call does nothing and succeeds.
    ///
    /// The returned text tells the operator where the server runs, such as `pid 4711`.
    func launch(_ request: LaunchRequest) async throws(ProvisionerError) -> String

    /// All servers that were launched for this cluster and have not ended, whichever scaler
    /// launched them.
    func list() async throws(ProvisionerError) -> [ListedInstance]

    /// Ends a server. It is no error if there is none of this name.
    func terminate(_ instance: InstanceID) async throws(ProvisionerError)

    /// Gives back what the engine has reserved for servers that no launch has requested. Only a
    /// scaler that may launch and end servers calls it, after each list.
    ///
    /// - Parameter lacksServers: whether fewer servers run than desired, or the last launch failed.
    func removeSpares(lacksServers: Bool) async

    /// The version that a launch without one starts, as of the last list; nil if it has no name or
    /// is not known. No launch changes it.
    var defaultVersion: String? { get }

    /// Whether the servers run on the scaler's machine, and so inherit its name.
    var launchesOnThisMachine: Bool { get }

    /// Whether no other cluster can have instances in its list.
    var hasPrivateList: Bool { get }

    /// Returns the subset of `servers` that `list` would contain if they were running. May block.
    func responsible(for servers: Set<NodeID>) -> Set<NodeID>
}

extension Provisioner {
    package var defaultVersion: String? { nil }

    package var launchesOnThisMachine: Bool { false }
    package var hasPrivateList: Bool { launchesOnThisMachine }

    package func removeSpares(lacksServers: Bool) async {}

    package func responsible(for servers: Set<NodeID>) -> Set<NodeID> { servers }
}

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

/// The reason why a provisioner failed, in one line for the operator.
package enum ProvisionerError: Error, Equatable, Sendable, CustomStringConvertible {
    /// It did not answer in time. The request may have been carried out nevertheless.
    case timedOut(String, Duration)
    /// It refused the request, or could not be started.
    case failed(String)
    /// There is no capacity for more servers at the moment.
    case exhausted(String)
    /// Its output can't be parsed.
    case invalidOutput(String)
    /// It reported success, but the server does not exist.
    case notLaunched(String)
    /// The call took too long, but the server exists. Another call may finish its launch.
    case unfinished(String)

    package var description: String {
        switch self {
        case .timedOut(let what, let limit): "\(what) took longer than \(limit)"
        case .exhausted(let reason): "no capacity for more servers: \(reason)"
        case .failed(let reason), .invalidOutput(let reason), .notLaunched(let reason),
            .unfinished(let reason):
            reason
        }
    }
}

/// An instance in a provisioner's list.
package struct ListedInstance: Equatable, Sendable {
    package var id: InstanceID
    /// When it was launched, if the provisioner knows it.
    package var launchedAt: Moment?
    /// The version that it runs, if the provisioner knows it.
    package var version: String?
    /// Whether the engine is emptying its machine. The scaler then replaces it, and drains it.
    package var mustLeave = false
    /// The addresses at which players reach it, if the provisioner knows them.
    package var addresses: [Address] = []
    /// Why it will never run, if the provider has given it up.
    package var failure: String?
    /// Whether it comes from a list in which other clusters may have instances too.
    package var mayBeForeign = false
    /// The provisioner whose machine it is.
    package var scope: ProvisionerScope?
    /// Why its provisioner, a former one, can't confirm that it still exists.
    package var doubt: String?

    package init(id: InstanceID, launchedAt: Moment? = nil, version: String? = nil) {
        self.id = id
        self.launchedAt = launchedAt
        self.version = version
    }
}
