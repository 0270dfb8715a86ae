package import Core
package import YAML

/// The section `dns` of a policy file: how the scaler publishes the addresses of the ready balancers.
package struct DNSPlan: Equatable, Sendable {
    private let words: [String]
    /// How long resolvers may keep the entry.
    package let timeToLive: Duration
    /// The public addresses of balancers, by the name of their node or of their machine.
    package let addresses: [String: [Address]]

    private static let timeMax = Duration.seconds(30)

    package init(_ node: YAMLNode) throws(YAMLError) {
        _ = try node.mapping(allowedKeys: ["command", "ttl", "addresses"])
        words = try node.required("command").program()
        timeToLive = try node["ttl"]?.timeLimit() ?? .seconds(30)
        var addresses: [String: [Address]] = [:]
        for entry in try node["addresses"]?.mapping() ?? [] {
            let words = try entry.value.words()
            addresses[entry.key] = words.compactMap { Address(host: $0, port: 0) }
            guard addresses[entry.key]?.count == words.count else {
                throw entry.value.expected("an IP address, or a list of them,")
            }
        }
        self.addresses = addresses
    }

    /// The program that the scaler calls.
    package var program: String { words[0] }

    package func publish(_ hosts: [String], owner: UInt64?) async throws(ProvisionerError) {
        var variables = ["HOKMD_TTL=\(timeToLive.components.seconds)"]
        if let owner { variables.append("HOKMD_CLUSTER_ID=\(owner.hexText)") }
        _ = try await Command.script(words, variables, timeMax: Self.timeMax)
            .output(of: hosts, named: program)
    }
}
