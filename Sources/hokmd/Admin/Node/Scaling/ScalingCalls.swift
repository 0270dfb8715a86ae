package import AdminRoutes
package import Calls
package import Core
internal import Platform
internal import Policy
package import Scaler

extension NodeCalls {
    static let scaling: [any NodeCall.Type] = [
        GetScaling.self, GetScalingTrace.self, GetCosts.self, GetRevenue.self, GetPolicies.self,
        SwitchPolicy.self, SelectPolicy.self,
    ]
}

/// Returns a scaler's instances and latest decisions, or a page of its changes.
package struct GetScaling: RoutedCall, NodeCall {
    package static let route = AdminRoute.report("/v1/scaling")
    package static let topic: UInt8? = 5
    package static var fields: [CallField<Self>] {
        [
            .init("changes", \.changes, in: 0...1), .init("before", \.before),
            .init("limit", \.limit, in: 1...changesMax),
        ]
    }
    package var reuse: AdminRoute.Reuse { listsChanges ? .always(seconds: 10) : .forDashboards }

    /// So many changes fit into an answer even with the longest texts.
    private static let changesMax = 50

    var changes = 0
    var before: Moment?
    var limit = Self.changesMax
    private var listsChanges: Bool { changes == 1 || before != nil }

    package init() {}

    func forward(from node: AdminNode) async -> CallReply {
        // A standby reports its own state, such as an error in its copy of the policy file. It does
        // not answer for other nodes, because it lacks the acting scaler's latest decision.
        let present: CallTarget = node.parts.scaler == nil ? .actingScaler : .receiver
        if let reply = try? await node.queries.send(self, to: listsChanges ? .anyScaler : present) {
            return reply
        }
        // Every node has a summary from the load reports.
        let own = node.parts.scaler?.status?.report(at: .now)
        return (own ?? ScalingReport(StatusReader(node: node).scalerSummary)).reply
    }

    func answer(on node: AdminNode) async throws -> ScalingReport {
        let scaler = try node.scaler()
        let timeline = try await scaler.records().timeline
        let now = Moment.now
        guard var report = scaler.status?.report(at: now, timeline: timeline) else {
            throw AdminRefusal.unavailable("the scaler does not run")
        }
        guard listsChanges else { return report }
        let changes = timeline.select { event in
            event.change != nil && before.map { event.at < $0 } ?? true
        }
        report.decisions = changes.prefix(limit).compactMap { DecisionReport($0, at: now) }
        report.more = changes.count > limit
        return report
    }
}

/// Returns the load that this node's scaler has recorded, one line a minute.
package struct GetScalingTrace: RoutedCall, NodeCall {
    package static let route = AdminRoute.report("/v1/scaling/trace").with {
        $0.contentType = "text/csv; charset=utf-8"
    }

    package init() {}

    func answer(on node: AdminNode) async throws -> CallReply {
        guard let scaler = node.parts.scaler else {
            throw AdminRefusal(.notFound, "this node runs no scaler")
        }
        return CallReply(Array(await scaler.trace().utf8))
    }
}

package struct GetCosts: RoutedCall, NodeCall {
    package static let route = AdminRoute.report("/v1/costs")
    package static let topic: UInt8? = 3
    package static var fields: [CallField<Self>] {
        [.init("days", \.days, in: 1...CostsReport.daysMax)]
    }
    package var target: CallTarget { .anyScaler }
    package var reuse: AdminRoute.Reuse { .always(seconds: 10) }

    package var days = 35

    package init() {}

    func answer(on node: AdminNode) async throws -> CostsReport {
        await node.revenue.adding(to: try await node.scaler().records().costs(days: days))
    }
}

/// Returns the sum of an amount in the `ref` of recent results, from a replica.
struct GetRevenue: NodeCall {
    static let topic: UInt8? = 15
    static var fields: [CallField<Self>] { [.init("field", \.field)] }

    var field = ""

    func answer(on node: AdminNode) async throws -> ResultTotals {
        guard let totals = await node.revenue.totals(of: field, in: node.parts.store) else {
            throw AdminRefusal.unavailable("\(node.name) has not counted all results")
        }
        return totals
    }
}

/// Compares the policies of the policy file on the recorded load.
package struct GetPolicies: RoutedCall, NodeCall {
    package static let route = AdminRoute.report("/v1/policies")
    package static let topic: UInt8? = 4
    package var target: CallTarget { .anyScaler }
    package var reuse: AdminRoute.Reuse { .always(seconds: 10) }

    package init() {}

    func answer(on node: AdminNode) async throws -> PoliciesReport {
        try await node.scaler().records().policies
    }
}

/// Puts another policy in force without changing the policy file.
package struct SwitchPolicy: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/policy/switch", "policy switch")
    package static var fields: [CallField<Self>] {
        // A misspelled key must not end a switch.
        let policy = CallField<Self>.line("policy", \.policy).with { $0.presence = .nullable }
        return [policy.audited(.subject), .init("until", \.until).audited(.named)]
    }

    /// Nil returns to the file's policy.
    package var policy: String?
    package var until: Moment?

    package init() {}

    package func validate() throws(AdminRefusal) {
        if policy == nil, until != nil { throw .invalid("\"until\" needs a policy") }
    }

    func answer(on node: AdminNode) async throws -> ActionReport {
        if let until, until <= .now { throw AdminRefusal.invalid("\(until.text) is in the past") }
        let command = SelectPolicy {
            $0.policy = policy
            $0.untilMilliseconds = until?.milliseconds
            $0.by = node.operatorName
        }
        return try await node.commandScaler(command)
    }
}

extension SelectPolicy: NodeCall {
    func answer(on node: AdminNode) async throws -> ActionReport {
        try await node.scaler().switchPolicy(self)
    }
}
