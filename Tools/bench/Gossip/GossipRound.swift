import Glibc
import Load
import NIOCore

/// One cluster of the gossip benchmark. The time of an event is that of the last node that logs it.
struct GossipRound {
    private var nodes: [ObservedNode]
    /// The measured values by their description.
    private(set) var samples: [String: [Double]] = [:]

    /// Starts one node and then all others at once, and waits until the cluster has all its voters.
    init(binary: String, count: Int) async throws {
        let first = try ObservedNode(binary: binary, name: "n0", seed: nil)
        var seed: String?
        try await until("the first node listens") {
            seed = first.lines(with: ["listening gossip="]).first?["gossip"]
            return seed != nil
        }
        nodes =
            try [first] + (1..<count).map { try .init(binary: binary, name: "n\($0)", seed: seed) }
        try await measure("start: ms until all know all", since: ObservedNode.now) { node in
            node.lines(with: [" member ", "status=alive"]).filter { $0["was"] == nil }
                .dropFirst(count - 2).first
        }
        try await until("all voters") {
            guard let view = first.lines(with: ["view installed", "voters="]).last else {
                return false
            }
            return view["voters"] == (count < 5 ? "3" : "5")
        }
    }

    mutating func measureIdle(seconds: Int) async throws {
        // The gossip about the start must end first.
        try await pause(.seconds(15))
        let before = nodes.map(\.cpuSeconds)
        try await pause(.seconds(Int64(seconds)))
        samples["idle: CPU seconds a minute"] = zip(nodes, before).map {
            ($0.cpuSeconds - $1) * 60 / Double(seconds)
        }
        samples["idle: resident MB"] = nodes.map(\.residentMegabytes)
        for rate in nodes.compactMap(\.bytesSentPerSecond) {
            record(rate, as: "idle: bytes sent a second")
        }
    }

    mutating func measureLeave() async throws {
        let node = nodes.removeLast()
        let start = ObservedNode.now
        node.process.send(SIGTERM)
        try await measure("leave: ms until all know", since: start) {
            $0.lines(with: ["node=\(node.name) ", "status=left"]).first
        }
        record(failures { $0 == node.name }, as: "leave: times taken for failed")
    }

    mutating func measureKill() async throws {
        let node = nodes.remove(at: nodes.count / 2)
        let start = ObservedNode.now
        let survivors = nodes.map(\.name)
        node.process.send(SIGKILL)
        try await measure("kill: ms until all know", since: start) {
            $0.lines(with: ["node=\(node.name) ", "status=failed"]).first { $0.time >= start }
        }
        try await measure("kill: ms until all have a view without it", since: start) {
            $0.lines(with: ["view installed", "servers=\(survivors.count) "])
                .first { $0.time >= start }
        }
        record(failures(of: survivors.contains), as: "kill: healthy nodes taken for failed")
    }

    /// How often the nodes logged a failure of the selected members.
    private func failures(of isSelected: (String) -> Bool) -> Double {
        let lines = nodes.flatMap { $0.lines(with: ["status=failed"]) }
        return Double(lines.compactMap { $0["node"] }.count(where: isSelected))
    }

    /// Waits until `line` finds a line for every node, and records the time of the last one.
    private mutating func measure(
        _ name: String, since start: Double, line: (ObservedNode) -> LoggedLine?
    ) async throws {
        var last = start
        for node in nodes {
            try await until(name, within: .minutes(2)) { line(node) != nil }
            last = max(last, line(node)?.time ?? start)
        }
        record((last - start) * 1_000, as: name)
    }

    private mutating func record(_ value: Double, as name: String) {
        samples[name, default: []].append(value)
    }
}
