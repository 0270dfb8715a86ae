internal import Core
internal import JSON

/// Finds the nodes whose start is part of a deploy, from the versions that gossip shows.
///
/// That is a known node with another version than before, or a new node with a higher version than
/// a recent node of the same mode. A server that is launched only because of load is neither.
struct DeployWatch: Sendable {
    struct Node: Sendable {
        var name: String
        var version: String
        var mode: Int
    }

    /// When this scaler started on a state of version 0.1.0, which stored no versions.
    var upgradedAt: Moment?
    private var known: [String: (node: Node, seenAt: Moment)] = [:]
    private var present: Set<String> = []
    private var hasChanged = false

    /// A deploy may end the last old node this long before it starts the last new one.
    private static let recent = Duration.seconds(120)
    /// The most nodes that are remembered after they left. Launched servers never reuse a name.
    private static let absentMax = 200

    /// - Parameter nodes: all present members.
    mutating func observe(_ nodes: [Node], at now: Moment, in timeline: inout Timeline) {
        for name in present { known[name]?.seenAt = now }
        present = Set(nodes.map(\.name))
        for node in nodes { known[node.name]?.node.mode = node.mode }
        let changed = nodes.filter { known[$0.name]?.node.version != $0.version }
        guard !changed.isEmpty else { return }
        let peers = nodes + known.values.filter { now - $0.seenAt <= Self.recent }.map(\.node)
        let isUpgrade = upgradedAt.map { now - $0 <= Self.recent } ?? false
        for node in changed {
            let isKnown = known.updateValue((node, now), forKey: node.name) != nil
            let supersedes = peers.contains {
                $0.mode == node.mode && Self.precedes($0.version, node.version)
            }
            guard isKnown || supersedes || isUpgrade else { continue }
            timeline.add(
                TimelineEvent(
                    id: "deploy:\(node.name):\(node.version):\(now.minute)", at: now, kind: .deploy,
                    text: "\(node.version) on \(node.name)", node: node.name, group: node.version))
        }
        let absent = known.values.filter { !present.contains($0.node.name) }
        for old in absent.sorted(by: { $0.seenAt > $1.seenAt }).dropFirst(Self.absentMax) {
            known[old.node.name] = nil
        }
        hasChanged = true
    }

    /// Corrects the time of a node's deploy, which this scaler sees late if it did not run then.
    static func started(
        _ node: String, version: String?, at time: Moment, in timeline: inout Timeline
    ) {
        guard var event = timeline.select({ $0.kind == .deploy && $0.node == node }).first,
            event.group == version, event.at > time
        else { return }
        event.at = time
        timeline.replace(event)
    }

    private static func precedes(_ one: String, _ other: String) -> Bool {
        func numbers(_ version: String) -> [Int] {
            version.split { !$0.isNumber }.compactMap { Int($0) }
        }
        return one != other && numbers(one).lexicographicallyPrecedes(numbers(other))
    }

    // MARK: The file

    /// The version of each node, if one has changed since the last call.
    mutating func takeChange() -> JSONValue? {
        guard hasChanged else { return nil }
        hasChanged = false
        return .object(known.keys.sorted().map { .init($0, .text(known[$0]?.node.version)) })
    }

    mutating func restore(_ json: JSONValue) {
        for member in json.members ?? [] {
            guard let version = member.value.string else { continue }
            let node = Node(name: member.key, version: version, mode: 0)
            known[node.name] = (node, Moment(seconds: 0))
        }
    }
}
