internal import HTTPClient
package import YAML

/// The settings of the `kubernetes` provisioner.
package struct KubernetesSettings: Equatable, Sendable {
    /// The Deployment whose pods are the servers.
    var deployment: String
    /// Nil for the namespace of the scaler's own pod.
    var namespace: String?
    /// The Deployment is never scaled below this. Rollouts and evictions may take one pod of that
    /// number away, so with 2 they always leave a server.
    var replicasMin = 2
    /// Nil for the API server that the pod's environment names.
    var address: HTTPEndpoint?
    var tokenFile = "\(accountFolder)/token"
    var authorityFile = "\(accountFolder)/ca.crt"
    var timeMax = Duration.seconds(30)

    /// Where Kubernetes mounts the files of a pod's service account.
    static let accountFolder = "/var/run/secrets/kubernetes.io/serviceaccount"

    package init(_ node: YAMLNode) throws(YAMLError) {
        guard let name = node["deployment"] else {
            throw YAMLError(
                at: (node["type"] ?? node).mark, "the kubernetes provisioner needs its deployment")
        }
        _ = try node.mapping(allowedKeys: [
            "type", "deployment", "namespace", "minReplicas", "address", "tokenFile", "caFile",
            "timeout",
        ])
        deployment = try Self.objectName(name)
        if let name = node["namespace"] { namespace = try Self.objectName(name) }
        replicasMin = try node["minReplicas"]?.int(in: 0...1_000) ?? replicasMin
        address = try node["address"]?.endpoint()
        tokenFile = try node["tokenFile"]?.string() ?? tokenFile
        authorityFile = try node["caFile"]?.string() ?? authorityFile
        timeMax = try node["timeout"]?.timeLimit() ?? timeMax
    }

    /// Reads a DNS subdomain name (RFC 1123), as Kubernetes requires it for objects.
    private static func objectName(_ node: YAMLNode) throws(YAMLError) -> String {
        let name = try node.string()
        let inner = "-."
        guard let first = name.first, let last = name.last, name.count <= 253,
            !inner.contains(first), !inner.contains(last),
            name.allSatisfy({ $0.isASCII && ($0.isLowercase || $0.isNumber || inner.contains($0)) })
        else { throw node.expected("a name of lower-case letters, digits, '-' and '.'") }
        return name
    }
}
