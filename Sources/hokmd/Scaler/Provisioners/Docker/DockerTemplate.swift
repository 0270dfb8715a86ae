internal import JSON
internal import YAML

/// The configuration that the containers of all servers share.
struct DockerTemplate: Equatable, Sendable {
    var network: String?
    var aliases: [String]
    /// As for `docker run --volume`: `SOURCE:TARGET[:OPTIONS]`.
    var volumes: [String]
    var environment: [String: String]
    var labels: [String: String]
    var flags: [String]
    var cpus: Double?
    var memoryBytes: Int64?
    var rotatesLogs: Bool
    var stopTimeMax: Duration

    /// The user and group of hokmd's image.
    private static let user = 10_001
    /// The folders that a server writes to. It never starts a second time, so they need no disk.
    private static let scratchFolders = ["/tmp", "/var/lib/hokmd"]
    /// Counts threads, of which a server has one for each core and a few more.
    private static let processesMax: Int64 = 1024
    /// Without these, Docker's default log driver fills the disk. podman keeps only one file.
    private static let logLimits: JSONValue = ["max-size": "20m", "max-file": "5"]
    /// The options by which the scaler recognises its servers.
    private static let reservedOptions = ["mode", "name", "cluster"]

    /// The engine takes whole seconds.
    var stopSeconds: Int64 { (stopTimeMax + .milliseconds(999)).components.seconds }

    /// The body of `POST /containers/create`.
    func body(
        for request: LaunchRequest, image: ContainerImage, cluster: String, scope: String,
        dialect: DockerAPI.Dialect
    ) -> JSONValue {
        let name = request.instance.name
        // Variables instead of flags, because the health check and `docker exec` see them too.
        var variables = ["HOKMD_MODE": "server", "HOKMD_NAME": name, "HOKMD_CLUSTER": cluster]
        if !request.join.isEmpty { variables["HOKMD_JOIN"] = request.join.joined(separator: ",") }
        variables.merge(environment) { $1 }
        variables.merge(request.optionVariables) { $1 }
        var labels = labels
        for (key, value) in request.labels { labels[DockerContainer.labelPrefix + key] = value }
        labels[DockerContainer.scopeLabel] = scope
        labels[DockerContainer.instanceLabel] = name
        labels[DockerContainer.versionLabel] = image.effectiveTag
        var body: JSONValue = [
            "Image": .string(image.description),
            "Cmd": Self.list(["--mode", "server"] + flags),
            "Env": Self.list(variables.map { "\($0)=\($1)" }.sorted()),
            "Labels": .object(labels.sorted { $0.key < $1.key }.map { .init($0, .string($1)) }),
            "User": .string("\(Self.user):\(Self.user)"),
            "StopSignal": "SIGTERM",
            "StopTimeout": .int(stopSeconds),
            "HostConfig": hostConfig(dialect),
        ]
        if let network, !aliases.isEmpty {
            body["NetworkingConfig"] = [
                "EndpointsConfig": [network: ["Aliases": Self.list(aliases)]]
            ]
        }
        return body
    }

    private func hostConfig(_ dialect: DockerAPI.Dialect) -> JSONValue {
        let mounted = volumes.map { $0.split(separator: ":")[1].split(separator: "/") }
        let scratch = Self.scratchFolders.filter { !mounted.contains($0.split(separator: "/")) }
        // Each engine refuses the other's option. `mode=1777` would not do, because runc applies
        // the mode of the image's folder.
        let owner = dialect.isPodman ? "U" : "uid=\(Self.user),gid=\(Self.user)"
        let options = JSONValue.string("\(owner),mode=0700")
        var config: JSONValue = [
            "ReadonlyRootfs": true,
            "CapDrop": ["ALL"],
            "SecurityOpt": ["no-new-privileges"],
            "PidsLimit": .int(Self.processesMax),
            // The scaler replaces a server that ends, under a new name.
            "RestartPolicy": ["Name": "no"],
            "Binds": Self.list(volumes),
            "Tmpfs": .object(scratch.map { .init($0, options) }),
        ]
        // Without a `Type`, the engine uses the driver that its operator has chosen.
        if rotatesLogs, dialect.acceptsLogLimits {
            config["LogConfig"] = ["Config": Self.logLimits]
        }
        if let network { config["NetworkMode"] = .string(network) }
        if let cpus { config["NanoCpus"] = .int(Int64((cpus * 1e9).rounded())) }
        if let memoryBytes { config["Memory"] = .int(memoryBytes) }
        return config
    }

    private static func list(_ texts: [String]) -> JSONValue { .array(texts.map(JSONValue.string)) }
}

// MARK: - Reading the policy

extension DockerTemplate {
    init(_ node: YAMLNode) throws(YAMLError) {
        network = try node["network"]?.string()
        aliases = try node["aliases"]?.words() ?? []
        if let place = node["aliases"], ["bridge", "host", "none"].contains(network ?? "bridge") {
            throw YAMLError(at: place.mark, "aliases need a network of your own")
        }
        volumes = try node["volumes"].map(Self.volumes) ?? []
        environment = try node["environment"].map(Self.environment) ?? [:]
        labels = try node["labels"].map(Self.labels) ?? [:]
        flags = try node["flags"].map(Self.flags) ?? []
        cpus = try node["cpus"]?.double(in: 0.01...1024)
        memoryBytes = try node["memory"].map(Self.bytes)
        rotatesLogs = try node["rotateLogs"]?.bool() ?? true
        stopTimeMax =
            try node["stopTime"]?.timeLimit() ?? ProcessProvisioner.Template.stopTimeMaxDefault
    }

    private static func volumes(_ node: YAMLNode) throws(YAMLError) -> [String] {
        for element in (try? node.sequence()) ?? [node] {
            let parts = try element.string().split(separator: ":", omittingEmptySubsequences: false)
            guard (2...3).contains(parts.count), !parts.contains(""), parts[1].hasPrefix("/"),
                parts[0].hasPrefix("/") || !(parts[0].contains("/") || parts[0].hasPrefix("."))
            else { throw element.expected("VOLUME:/TARGET[:ro] or /PATH:/TARGET[:ro]") }
        }
        return try node.words()
    }

    private static func environment(_ node: YAMLNode) throws(YAMLError) -> [String: String] {
        for entry in try node.mapping() {
            if reservedOptions.contains(where: { entry.key == "HOKMD_\($0.uppercased())" }) {
                throw YAMLError(at: entry.keyMark, "the scaler sets \(entry.key)")
            }
            if entry.key.isEmpty || entry.key.contains("=") {
                throw YAMLError(at: entry.keyMark, "write a variable as NAME: VALUE")
            }
        }
        return try node.stringMap()
    }

    private static func labels(_ node: YAMLNode) throws(YAMLError) -> [String: String] {
        let prefix = DockerContainer.labelPrefix
        if let entry = try node.mapping().first(where: { $0.key.hasPrefix(prefix) }) {
            throw YAMLError(
                at: entry.keyMark, "the scaler sets the labels that begin with '\(prefix)'")
        }
        return try node.stringMap()
    }

    private static func flags(_ node: YAMLNode) throws(YAMLError) -> [String] {
        let words = try node.words()
        let names = words.map { $0.prefix { $0 != "=" } }
        if let option = reservedOptions.first(where: { names.contains("--\($0)") }) {
            throw YAMLError(at: node.mark, "the scaler sets --\(option)")
        }
        return words
    }

    /// Reads a size as `docker run --memory` does, in powers of 1,024. The engine's minimum is 6m.
    private static func bytes(_ node: YAMLNode) throws(YAMLError) -> Int64 {
        let text = try node.string().lowercased()
        let digits = text.prefix { $0.isNumber || $0 == "." }
        let unit = text.dropFirst(digits.count)
        let factors: [Substring: Double] = ["m": 0x1p20, "g": 0x1p30]
        guard let number = Double(digits), let factor = factors[unit.prefix(1)],
            ["", "b", "i", "ib"].contains(unit.dropFirst()),
            (0x6p20...0x1p50).contains(number * factor)
        else { throw node.expected("a size of at least 6m, such as 512m or 2g,") }
        return Int64(number * factor)
    }
}
