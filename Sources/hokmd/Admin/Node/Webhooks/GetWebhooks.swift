package import AdminRoutes
internal import Calls
internal import Gossip
internal import JSON
internal import StoreRuntime

/// Returns the state of the deliveries to the site, as each replica reports it.
package struct GetWebhooks: RoutedCall, NodeCall {
    package static let route = AdminRoute.report("/v1/webhooks")

    private static let learnersTimeMax = Duration.seconds(1)

    package init() {}

    func forward(from node: AdminNode) async -> CallReply {
        CallReply(await answer(on: node).encodedJSON, node: node.name)
    }

    func answer(on node: AdminNode) async -> WebhooksReport {
        let replicas = node.gossip.snapshot.presentReplicas
        let asked = await replicas + learners(beside: replicas, node.queries)
        let reports = await node.queries.askAll(asked, GetDeliveries()).map { name, answer in
            do throws(AdminRefusal) {
                return try answer.get().decoded() as WebhooksReport.Replica
            } catch {
                return WebhooksReport.Replica(node: name, role: "unknown", problem: error.reason)
            }
        }
        return WebhooksReport(
            undelivered: reports.compactMap(\.undelivered).max(), keepers: reports)
    }

    /// The disks that catch up with the store. Only its primary has their names.
    private func learners(beside replicas: [ClusterMember], _ queries: NodeQueries) async
        -> [ClusterMember]
    {
        let others = queries.gossip.snapshot.participants.filter {
            $0.metadata.hasStoreDisk && !replicas.map(\.id).contains($0.id)
        }
        guard !others.isEmpty, let primary = replicas.first,
            let answer = try? await queries.ask(
                primary, GetDeliveries(list: "learners"), within: Self.learnersTimeMax),
            let names = try? [String: [String]](json: answer.body)["nodes"]
        else { return [] }
        return others.filter { names.contains($0.name) }
    }
}

/// Returns a replica's part of the `WebhooksReport`, or with `list` the disks that catch up with it.
struct GetDeliveries: NodeCall {
    static let topic: UInt8? = 12
    static var fields: [CallField<Self>] { [.init("list", \.list)] }

    var list: String?

    func answer(on node: AdminNode) throws -> CallReply {
        guard list == nil else {
            let learners = node.parts.store?.status.learners ?? []
            return CallReply(["nodes": learners.map(node.gossip.snapshot.name)].encodedJSON)
        }
        let store = try node.anyStore()
        let totals = store.meter.totals
        let site = store.site?.address
        let role =
            totals.isSender && site != nil ? "sender" : totals.isListed ? "standby" : "copying"
        return WebhooksReport.Replica(
            node: node.name, role: totals.failure == nil ? role : "failing", site: site,
            undelivered: site.map { _ in totals.backlog?.count ?? 0 },
            oldestUndeliveredSeconds: totals.backlog?.ageSeconds,
            lastFailure: totals.lastDeliveryFailure, pausedSeconds: totals.pausedSeconds,
            bytes: totals.bytes, bytesMax: totals.bytesMax,
            problem: totals.failure?.reason
                ?? (totals.isFull ? "results-size is used up, so orders are refused" : nil)
        ).reply
    }
}

/// The answer to `GET /v1/webhooks`.
package struct WebhooksReport: CallAnswer, Codable {
    package struct Replica: CallAnswer, Codable {
        package var node: String
        /// `sender`, `standby`, `copying`, `failing` or `unknown`.
        package var role: String
        /// The webhook's scheme, host and port; nil if the node has none.
        package var site: String?
        package var undelivered: Int?
        package var oldestUndeliveredSeconds: Int?
        /// Why the latest request has failed; nil if it has not.
        package var lastFailure: String?
        /// The rest of the pause that the site has asked for with `Retry-After`.
        package var pausedSeconds: Int?
        package var bytes: Int?
        package var bytesMax: Int?
        /// What is wrong with the node's files, or why it has not answered.
        package var problem: String?
    }

    /// The highest number among the replicas; nil if none has reported one.
    package var undelivered: Int?
    package var keepers: [Replica]
}
