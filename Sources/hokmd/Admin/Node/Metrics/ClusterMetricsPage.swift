internal import Calls
internal import Gossip
internal import Monitoring
internal import Synchronization

/// The answer to `/metrics`: this node's metrics, and the metrics of every node as `hokmd_node_…{node="NAME"}`.
///
/// The two have different names, so that a sum over the first kind stays right if all nodes are scraped.
final class ClusterMetricsPage: Sendable {
    private let registry: MetricsRegistry
    private let queries: NodeQueries
    private let shared = Mutex<(text: [UInt8], at: ContinuousClock.Instant)?>(nil)

    /// Far below the 10 s that Prometheus waits by default.
    private static let answerTimeMax = Duration.seconds(2)
    /// If many nodes are scraped, all of them ask this one. They share an answer for so long.
    private static let reuseTime = Duration.seconds(2)
    /// These are the same on all nodes.
    private static let clusterPrefixes = [
        "hokmd_cluster_", "hokmd_alarm_active", "hokmd_members", "hokmd_metrics_",
    ]

    init(_ registry: MetricsRegistry, queries: NodeQueries) {
        self.registry = registry
        self.queries = queries
    }

    func text(asksOthers: Bool) async -> [UInt8] {
        let snapshot = queries.gossip.snapshot
        let others = snapshot.members.filter {
            asksOthers && $0.id != snapshot.own.id && $0.status != .left
                && !snapshot.isOfOtherCluster($0)
        }
        let asking = Task {
            await queries.askAll(
                others.filter { $0.status == .alive }, GetNodeMetrics(), within: Self.answerTimeMax)
        }
        let own = await registry.families()
        var texts = [queries.name: labelled(own)]
        for (node, answer) in await asking.value { texts[node] = try? answer.get().body }
        let names = ([queries.name] + others.map(\.name)).sorted()
        let up = MetricFamily(
            "hokmd_node_up", .gauge, "Whether the node has given its metrics for this scrape.",
            by: "node", names.map { ($0, texts[$0] == nil ? 0 : 1) })
        return Exposition.joined([Exposition.text(of: own + [up])] + names.compactMap { texts[$0] })
    }

    /// This node's part of the page of another node.
    func part() async -> [UInt8] {
        if let latest = shared.withLock({ $0 }), .now - latest.at < Self.reuseTime {
            return latest.text
        }
        let text = labelled(await registry.families())
        shared.withLock { $0 = (text, .now) }
        return text
    }

    private func labelled(_ families: [MetricFamily]) -> [UInt8] {
        Exposition.text(of: Self.labelled(families, node: queries.name))
    }

    static func labelled(_ families: [MetricFamily], node: String) -> [MetricFamily] {
        families.filter { !clusterPrefixes.contains(where: $0.name.hasPrefix) }.map { family in
            var family = family
            family.name =
                "hokmd_node_" + family.name.dropFirst(family.name.hasPrefix("hokmd_") ? 6 : 0)
            for index in family.samples.indices {
                family.samples[index].labels.insert(MetricFamily.Label("node", node), at: 0)
            }
            return family
        }
    }
}

/// Returns a node's own metrics with its name as a label, in Prometheus' text format.
struct GetNodeMetrics: NodeCall {
    static let topic: UInt8? = 30

    func answer(on node: AdminNode) async -> CallReply { CallReply(await node.metrics.part()) }
}
