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
}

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

/// The reason why a provisioner failed, in one line for the operator.
package enum ProvisionerError: Error, Equatable, Sendable, CustomStringConvertible {
    /// It did not answer in time, and was killed.
    case timedOut(String, Duration)
    /// It refused the request, or could not be started.
    case failed(String)
    /// There is no capacity for more servers at the moment.
    case exhausted(String)
    /// Its output can't be parsed.
    case garbled(String)
    /// It reported success, but the server does not exist.
    case untrue(String)

    package var description: String {
        switch self {
        case .timedOut(let what, let limit): "\(what) took longer than \(limit)"
        case .exhausted(let reason): "no room for more: \(reason)"
        case .failed(let reason), .garbled(let reason), .untrue(let reason): reason
        }
    }
}

extension InstanceID {
    /// Whether the name can be used as a node's name, a unit's name, a file's name and an argument
    /// of a command.
    var isPlain: Bool {
        (1...63).contains(name.utf8.count) && !"-.".utf8.contains(name.utf8.first ?? 0)
            && name.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "-"), UInt8(ascii: "_"),
                    UInt8(ascii: "."):
                    true
                default: false
                }
            }
    }
}
