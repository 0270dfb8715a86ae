internal import HTTPClient
package import YAML

/// The settings of the `docker` provisioner; docs/provisioners.md describes them.
package struct DockerSettings: Equatable, Sendable {
    /// The engine's address; nil for `DOCKER_HOST` or the usual socket.
    var host: HTTPEndpoint?
    var tls: ClientTLS
    package var image: ContainerImage
    /// The time for pulling a missing image; nil if it is not pulled.
    var pullTimeMax: Duration?
    var registryAuthFile: String?
    /// Separates these containers from other clusters' containers; nil for the cluster's name.
    var scope: String?
    var template: DockerTemplate
    /// How many containers that failed are kept for their logs.
    var failedKept: Int
    var timeMax: Duration

    package init(_ node: YAMLNode) throws(YAMLError) {
        _ = try node.mapping(allowedKeys: [
            "type", "image", "host", "caFile", "certFile", "keyFile", "pull", "pullTimeout",
            "registryAuthFile", "scope", "network", "aliases", "volumes", "environment", "labels",
            "flags", "cpus", "memory", "rotateLogs", "stopTime", "keepFailed", "timeout",
        ])
        guard let name = node["image"] else {
            throw YAMLError(at: (node["type"] ?? node).mark, "a docker provisioner needs its image")
        }
        guard let image = ContainerImage(try name.string()) else {
            throw name.expected("an image such as hokmd:1.2.3")
        }
        self.image = image
        if let place = node["host"] {
            let isTLS = node["caFile"] != nil || node["certFile"] != nil
            host = try Self.address(place.string(), isTLS: isTLS)
            guard host != nil else {
                throw YAMLError(at: place.mark, "expected \(HTTPEndpoint.forms)")
            }
        }
        tls = try Self.tls(node, host: host)
        pullTimeMax = try node["pullTimeout"]?.timeLimit() ?? .seconds(120)
        if let pull = node["pull"] {
            switch try pull.string() {
            case "missing": break
            case "never": pullTimeMax = nil
            default: throw pull.expected("missing or never")
            }
        }
        registryAuthFile = try node["registryAuthFile"]?.string()
        scope = try node["scope"]?.plainName()
        template = try DockerTemplate(node)
        failedKept = try node["keepFailed"]?.int(in: 0...100) ?? 3
        timeMax = try node["timeout"]?.timeLimit() ?? .seconds(30)
    }

    /// Also accepts `tcp://HOST:PORT`, as the `docker` command does.
    private static func address(_ url: String, isTLS: Bool) -> HTTPEndpoint? {
        guard url.hasPrefix("tcp://") else { return HTTPEndpoint(url) }
        return HTTPEndpoint((isTLS ? "https" : "http") + url.dropFirst("tcp".count))
    }

    private static func tls(_ node: YAMLNode, host: HTTPEndpoint?) throws(YAMLError) -> ClientTLS {
        if let file = node["caFile"] ?? node["certFile"], host?.isTLS != true {
            throw YAMLError(at: file.mark, "certificates need a host that begins with https://")
        }
        if let key = node["keyFile"], node["certFile"] == nil {
            throw YAMLError(at: key.mark, "keyFile needs certFile")
        }
        return try ClientTLS(
            authorityFile: node["caFile"]?.string(), certificateFile: node["certFile"]?.string(),
            keyFile: node["keyFile"]?.string())
    }

    /// A rollback may try to pull two images, and each pull is followed by requests with a new
    /// time limit.
    package var answersWithin: Duration {
        let pulls = pullTimeMax.map { ($0 + timeMax) * 2 } ?? .zero
        return timeMax + max(pulls, template.stopTimeMax + timeMax * 2) + .seconds(5)
    }

    /// Returns `host`, or else the engine that the `docker` command would use.
    func endpoint(_ environment: (String) -> String?) throws(ProvisionerError) -> HTTPEndpoint {
        if let host { return host }
        var url = environment("DOCKER_HOST") ?? ""
        if url.isEmpty { url = "unix:///var/run/docker.sock" }
        if url.hasPrefix("tcp://"), environment("DOCKER_TLS_VERIFY")?.isEmpty == false {
            throw .failed("docker: for TLS, set host, caFile, certFile and keyFile in the policy")
        }
        guard let endpoint = Self.address(url, isTLS: false) else {
            throw .failed("docker: DOCKER_HOST must be unix:///PATH or tcp://HOST:PORT")
        }
        return endpoint
    }
}
