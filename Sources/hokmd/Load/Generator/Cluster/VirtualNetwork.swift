internal import Glibc
internal import Synchronization

/// A virtual network on this machine: one network namespace for each node, connected by a bridge.
///
/// It can cut the connection between two nodes. It needs root. Only one task may use a network.
package final class VirtualNetwork {
    /// The network namespace of one node.
    package struct Namespace: Sendable {
        /// The IP address of the node.
        let host: String
        /// The words before a command that make it run in the namespace.
        package let commandPrefix: [String]
    }

    /// A prefix for the names of interfaces and namespaces, so that several runs do not collide.
    private let tag: String
    /// The first three numbers of all addresses.
    private var subnet = ""
    private var namespaces: [String: Namespace] = [:]
    private static let count = Atomic<Int>(0)

    /// Throws `ConditionNotMet` with the reason if this machine does not allow it.
    package init() async throws {
        let count = Self.count.add(1, ordering: .relaxed).newValue
        tag = "h\(getpid() % 10_000)x\(count % 100)"
        subnet = try await freeSubnet()
        try await run("ip", "link", "add", bridge, "type", "bridge")
        try await run("ip", "address", "add", "\(subnet).254/24", "dev", bridge)
        try await run("ip", "link", "set", bridge, "up")
    }

    /// A subnet without a route. The bridge of another run, or of one that was killed, would
    /// otherwise get the players' packets.
    private func freeSubnet() async throws -> String {
        for number in 77...254 {
            let check = "test -z \"$(ip route show 10.99.\(number).0/24)\""
            if (try? await run("sh", "-c", check)) != nil { return "10.99.\(number)" }
        }
        throw ConditionNotMet(what: "a free subnet in 10.99.0.0/16")
    }

    private var bridge: String { "\(tag)br" }

    /// The namespace of a node. It is created on the first call.
    package func namespace(of node: String) async throws -> Namespace {
        if let namespace = namespaces[node] { return namespace }
        let space = "\(tag)\(node)"
        let host = "\(subnet).\(namespaces.count + 1)"
        let inside = ["ip", "-n", space]
        try await run("ip", "netns", "add", space)
        let namespace = Namespace(host: host, commandPrefix: ["ip", "netns", "exec", space])
        namespaces[node] = namespace
        try await run(
            "ip", "link", "add", "\(space)v", "type", "veth", "peer", "name", "eth0", "netns",
            space)
        try await run("ip", "link", "set", "\(space)v", "master", bridge, "up")
        try await run(inside + ["address", "add", "\(host)/24", "dev", "eth0"])
        try await run(inside + ["link", "set", "eth0", "up"])
        try await run(inside + ["link", "set", "lo", "up"])
        return namespace
    }

    /// Drops all packets from `source` to `target` until `connect` is called. The sender gets no
    /// error.
    package func cut(_ source: Node, to target: Node) async throws {
        try await run(route(source, "add", target))
    }

    package func connect(_ source: Node, to target: Node) async throws {
        try await run(route(source, "delete", target))
    }

    /// The command that adds or deletes a static ARP entry with a hardware address that does not
    /// exist.
    private func route(_ source: Node, _ verb: String, _ target: Node) -> [String] {
        [
            "ip", "-n", "\(tag)\(source.name)", "neigh", verb == "add" ? "replace" : "del",
            target.host, "lladdr", "02:00:00:00:00:01", "dev", "eth0", "nud", "permanent",
        ]
    }

    /// Deletes the namespaces and the bridge. Some may not exist, if the setup has failed.
    package func end() async throws {
        for name in namespaces.keys {
            try? await run("ip", "link", "delete", "\(tag)\(name)v")
            try? await run("ip", "netns", "delete", "\(tag)\(name)")
        }
        namespaces = [:]
        try? await run("ip", "link", "delete", bridge)
    }

    private func run(_ words: String...) async throws { try await run(words) }

    package func run(_ words: [String]) async throws {
        let child = try ChildProcess.start(words)
        try await until("the end of \(words)") { child.ending != nil }
        guard child.ending == .exit(0) else {
            throw ConditionNotMet(what: "\(words.joined(separator: " ")): \(child.lines)")
        }
    }
}
