internal import HTTPClient
package import YAML

/// The settings of the `ecs` provisioner.
package struct ECSSettings: Equatable, Sendable {
    /// The name or ARN of the ECS cluster.
    var cluster: String
    /// A family, `FAMILY:REVISION` or an ARN.
    var taskDefinition: String
    /// The container of the task definition that runs hokmd.
    var container = "hokmd"
    /// One for each availability zone: a server's subnet is its `zone`.
    var subnets: [String]
    var securityGroups: [String]
    var hasPublicAddress = false
    /// The largest share of the servers that is launched on Fargate Spot.
    var spotPercent = 0
    /// Gossip addresses to join in addition to the present members, which may stop while a task starts.
    var join: [String] = []
    /// Nil for the region that the environment names.
    var region: String?
    /// Nil for the region's public endpoint.
    var endpoint: HTTPEndpoint?
    var timeMax = Duration.seconds(30)

    package init(_ node: YAMLNode) throws(YAMLError) {
        _ = try node.mapping(allowedKeys: [
            "type", "cluster", "taskDefinition", "container", "subnets", "securityGroups",
            "publicAddress", "spotPercent", "join", "region", "endpoint", "timeout",
        ])
        func required(_ key: String) throws(YAMLError) -> YAMLNode {
            guard let value = node[key] else {
                throw YAMLError(at: node.mark, "the ecs provisioner needs its \(key)")
            }
            return value
        }
        cluster = try Self.name(required("cluster"))
        taskDefinition = try Self.name(required("taskDefinition"))
        container = try node["container"].map(Self.name) ?? container
        // The counts are the limits of AwsVpcConfiguration.
        subnets = try Self.ids(required("subnets"), prefix: "subnet-", countMax: 16)
        securityGroups = try Self.ids(required("securityGroups"), prefix: "sg-", countMax: 5)
        hasPublicAddress = try node["publicAddress"]?.bool() ?? hasPublicAddress
        spotPercent = try node["spotPercent"]?.int(in: 0...100) ?? spotPercent
        join = try node["join"].map(Self.addresses) ?? []
        if let value = node["region"] {
            guard Self.isRegion(try value.string()) else {
                throw value.expected("a region such as eu-central-1")
            }
            region = try value.string()
        }
        endpoint = try node["endpoint"]?.endpoint()
        timeMax = try node["timeout"]?.timeLimit() ?? timeMax
    }

    /// A region becomes part of the host name that signed requests are sent to.
    static func isRegion(_ text: String) -> Bool {
        text.last?.isNumber == true
            && text.allSatisfy { $0.isASCII && ($0.isLowercase || $0.isNumber || $0 == "-") }
    }

    private static func name(_ node: YAMLNode) throws(YAMLError) -> String {
        let text = try node.string()
        guard !text.isEmpty, !text.contains(where: \.isWhitespace) else {
            throw node.expected("a name without spaces")
        }
        return text
    }

    private static func ids(
        _ node: YAMLNode, prefix: String, countMax: Int
    ) throws(YAMLError) -> [String] {
        let ids = try node.words()
        guard (1...countMax).contains(ids.count),
            ids.allSatisfy({ $0.hasPrefix(prefix) && InstanceID($0).isPlain })
        else {
            throw YAMLError(
                at: node.mark, "expected 1 to \(countMax) ids that begin with \(prefix)")
        }
        return ids
    }

    private static func addresses(_ node: YAMLNode) throws(YAMLError) -> [String] {
        let addresses = try node.words()
        for address in addresses {
            let parts = address.split(separator: ":")
            guard parts.count > 1, (parts.last.flatMap({ UInt16($0) }) ?? 0) > 0 else {
                throw YAMLError(at: node.mark, "expected addresses of the form HOST:PORT")
            }
        }
        return addresses
    }
}
