internal import HTTPClient
package import YAML

/// The settings of the `nomad` provisioner. For those that are nil, the variables of Nomad's own
/// command apply.
package struct NomadSettings: Equatable, Sendable {
    /// The parameterized job that runs one server.
    var job = "hokmd-server"
    var endpoint: HTTPEndpoint?
    var namespace: String?
    /// A file with the ACL token. It is read for each request, because tokens are renewed.
    var tokenFile: String?
    /// Whether `NomadPlacement` is used. It needs more rights than a dispatch.
    var spreads = false
    var timeMax = Duration.seconds(30)

    package init(_ node: YAMLNode) throws(YAMLError) {
        _ = try node.mapping(allowedKeys: [
            "type", "job", "endpoint", "namespace", "tokenFile", "spread", "timeout",
        ])
        job = try node["job"]?.plainName() ?? job
        endpoint = try node["endpoint"]?.endpoint()
        namespace = try node["namespace"]?.plainName()
        tokenFile = try node["tokenFile"]?.string()
        spreads = try node["spread"]?.bool() ?? spreads
        timeMax = try node["timeout"]?.timeLimit() ?? timeMax
    }
}
