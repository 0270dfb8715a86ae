internal import Glibc
package import NIOCore

/// A cluster of `hokmd` processes on this machine, for tests and `hokmd load continuity`.
///
/// It creates the cluster key and starts the nodes. Only one task may use a fleet.
package final class Fleet {
    /// The path of the `hokmd` program.
    private let binary: String
    /// A temporary folder with the key, the nodes' state and logs. It is deleted with the fleet.
    package let folder: String
    package let network: VirtualNetwork?
    private let flags: [String]
    /// The `--time-scale` of the nodes.
    private let timeScale: Double
    private var numbers: [Node.Mode: Int] = [:]
    package private(set) var nodes: [Node] = []
    /// The number of servers that the scaler is to run beside the fleet's own.
    package internal(set) var scaled = 0
    /// Whether each node counts as a machine of its own.
    package var hasMachines = false
    /// How often the scaler's policy was written: names of policies end with it.
    var policyWrites = 0

    /// - Parameters:
    ///   - network: gives each node its own network namespace; nil to use the loopback interface.
    ///   - flags: further options of every node.
    ///   - timeScale: how many real seconds a second of the nodes' clocks lasts.
    package init(
        binary: String, network: VirtualNetwork? = nil, flags: [String] = [], timeScale: Double = 1
    ) async throws {
        var template = Array("/tmp/hokmd-fleet-XXXXXX".utf8CString)
        guard mkdtemp(&template) != nil else {
            throw IOError(errnoCode: errno, reason: "mkdtemp")
        }
        folder = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
        self.binary = binary
        self.network = network
        self.flags = flags + (timeScale == 1 ? [] : ["--time-scale", "\(timeScale)"])
        self.timeScale = timeScale
        let keygen = try ChildProcess.start([binary, "keygen", "--out", "\(folder)/key"])
        try await until("a key") { keygen.ending != nil }
        guard keygen.ending == .exit(0) else {
            throw ConditionNotMet(what: "a key: \(keygen.lines)")
        }
    }

    deinit {
        for node in nodes { node.kill() }
        _ = try? ChildProcess.start(["rm", "-rf", folder])
    }

    private static let environment = ["HOKMD_TESTING=1"]

    /// Converts a duration on the nodes' scaled clocks to real time.
    package func amount(_ time: TimeAmount) -> TimeAmount {
        .nanoseconds(Int64(Double(time.nanoseconds) * timeScale))
    }

    package var running: [Node] { nodes.filter(\.isRunning) }
    /// The nodes that run rooms. A node in mode `all` is also a balancer.
    package var servers: [Node] { running.filter(\.mode.hasRooms) }
    /// The nodes that players connect to.
    package var balancers: [Node] { running.filter(\.mode.hasPlayers) }

    /// Starts a node and waits until it listens. It joins the running nodes, or founds the cluster.
    ///
    /// - Parameters:
    ///   - name: the name of an earlier node, to restart it; nil for a new one.
    ///   - hasDisk: whether the node gets a state directory.
    ///   - more: further options of this node.
    @discardableResult
    package func start(
        _ mode: Node.Mode, name: String? = nil, hasDisk: Bool = true, flags more: [String] = []
    ) async throws -> Node {
        numbers[mode, default: 0] += 1
        let name = name ?? "\(mode.letter)\(numbers[mode, default: 0])"
        let namespace = try await network?.namespace(of: name)
        let host = namespace?.host ?? "127.0.0.1"
        var words =
            (namespace?.commandPrefix ?? []) + [binary, "--mode", mode.rawValue, "--name", name]
        words += ["--cluster", "fleet", "--key-file", "\(folder)/key"]
        if hasMachines { words += ["--machine", name] }
        if !more.contains("--admin") { words += ["--admin", "127.0.0.1:0"] }
        for flag in ["--gossip", "--link"] + (mode.hasPlayers ? ["--players"] : [])
        where !more.contains(flag) {
            words += [flag, "\(host):0"]
        }
        // Without a state directory, the servers of a scaler always end with it.
        if hasDisk, mode != .scaler { words += ["--state-dir", "\(folder)/\(name)"] }
        // The storm decides about the number of nodes, so the node's own scaler must not.
        if mode == .all { words.append("--dry-run") }
        if mode.hasPlayers {
            words += ["--connections-per-address-max", "20000"]
        }
        for other in running {
            if let address = other.address(of: "gossip") { words += ["--join", address] }
        }
        let node = Node(
            name: name, mode: mode, host: host, hasDisk: words.contains("--state-dir"),
            // A scaler writes the logs of its servers to this directory.
            child: try ChildProcess.start(
                words + flags + more,
                environment: Self.environment + ["XDG_RUNTIME_DIR=\(folder)"]))
        nodes.append(node)
        let wanted =
            ["gossip"] + (mode.hasRooms ? ["link"] : []) + (mode.hasPlayers ? ["players"] : [])
        try await until("\(name) listens") {
            guard node.isRunning else {
                throw ConditionNotMet(what: "\(name): \(node.child.lines)")
            }
            return wanted.allSatisfy { node.address(of: $0) != nil }
        }
        return node
    }

    /// Starts nodes and waits until all of them have the same view. Balancers start first, so that
    /// they become voters.
    package func start(balancers: Int = 0, servers: Int = 0, all: Int = 0) async throws {
        for _ in 0..<all { try await start(.all) }
        for _ in 0..<balancers { try await start(.balancer) }
        for _ in 0..<servers { try await start(.server) }
        try await waitForStableView()
    }

    /// How many servers a complete view has.
    var serversCount: Int { servers.count + scaled }

    /// How many voters a complete view has at least. Stopped nodes may stay among them.
    private var voters: Int {
        // Beside nodes that last longer, another node votes only as the third one.
        let lasting =
            running.contains(where: \.hasDisk) ? running.count(where: \.hasDisk) : running.count
        return lasting >= 5 ? 5 : lasting >= 2 && running.count + scaled >= 3 ? 3 : 1
    }

    /// Waits until all running nodes have the same view, all servers in it run rooms, and it has
    /// as many voters as possible.
    package func waitForStableView(within time: TimeAmount = .seconds(30)) async throws {
        do {
            try await until("one view", within: time) {
                let views = running.map(\.view)
                guard let first = views.first, let view = first else { return false }
                return views.allSatisfy { $0 == view } && view.servers == serversCount
                    && view.serving == serversCount && view.voters >= voters
            }
        } catch is ConditionNotMet {
            let views = running.map { "\($0.name): \(String(describing: $0.view))" }
            throw ConditionNotMet(what: "one view; there are \(views)")
        }
    }

    /// Kills all nodes and waits for their exit.
    package func end() async throws {
        for node in running { node.kill() }
        for node in nodes { _ = try await node.ended() }
        try await network?.end()
    }

    /// The errors and crashes in the logs of all nodes. `isolated` is left out: it is the correct
    /// report of a node that a storm has cut off.
    package var loggedErrors: [String] {
        nodes.flatMap { node in
            node.child.lines.filter { $0.hasPart("Z error ") || $0.hasPart("Fatal") }
                .filter { !$0.hasPart("Z error isolated ") }
                .map { "\(node.name): \($0)" }
        }
    }

    /// The last lines of each node's log.
    package func tail(_ count: Int = 15) -> String {
        nodes.map { node in
            (["--- \(node.name)"] + node.child.lines.suffix(count)).joined(separator: "\n")
        }.joined(separator: "\n")
    }
}
