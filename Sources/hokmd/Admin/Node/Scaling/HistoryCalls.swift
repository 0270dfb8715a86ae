package import AdminRoutes
package import Calls
package import Core
package import Monitoring
internal import Scaler

extension NodeCalls {
    static let histories: [any NodeCall.Type] = [
        GetHistory.self, GetNodeHistory.self, GetEvents.self,
    ]
}

extension HistoryRange: CallValue {}

/// Returns the cluster's load over time.
package struct GetHistory: RoutedCall, NodeCall {
    package static let route = AdminRoute.report("/v1/history")
    package static let topic: UInt8? = 1
    package static var fields: [CallField<Self>] {
        [.init("range", \.range), .init("minutes", \.minutes), .init("before", \.before)]
    }
    package var target: CallTarget { range == .live ? .receiver : .anyScaler }
    /// The last hour gets a new point every 5 seconds.
    package var reuse: AdminRoute.Reuse { .always(seconds: range == .live ? 5 : 10) }

    package var range = HistoryRange.day
    /// With any value, the answer is a page of the minutes before `before`.
    package var minutes: String?
    package var before: Moment?

    package init() {}

    func answer(on node: AdminNode) async throws -> CallReply {
        guard range != .live else { return CallReply(node.history.lastHour) }
        let records = try await node.scaler().records()
        return CallReply(
            json: minutes == nil ? records.history(range) : records.minutes(before: before))
    }
}

/// Returns the metrics of one node over time.
struct GetNodeHistory: RoutedCall, NodeCall {
    static let route = AdminRoute.report("/v1/nodes/{name}/history")
    static let topic: UInt8? = 7
    static var fields: [CallField<Self>] {
        [
            .init("name", \.name),
            .init("range", \.range, mustBe: "one of live, 24h") { $0 == "live" || $0 == "24h" },
        ]
    }
    var target: CallTarget { .member(name) }
    var reuse: AdminRoute.Reuse { .always(seconds: 10) }

    var name = ""
    var range = HistoryRange.day

    func answer(on node: AdminNode) -> CallReply {
        CallReply(node.history.ofNode(range))
    }
}

/// Returns the cluster's timeline.
struct GetEvents: RoutedCall, NodeCall {
    static let route = AdminRoute.report("/v1/events")
    static let topic: UInt8? = 2
    static var fields: [CallField<Self>] { [.init("range", \.range), .init("kind", \.kind)] }
    var target: CallTarget { .anyScaler }
    var reuse: AdminRoute.Reuse { .always(seconds: 10) }

    var range = HistoryRange.day
    var kind: TimelineEvent.Kind?

    func answer(on node: AdminNode) async throws -> CallReply {
        CallReply(json: try await node.scaler().records().events(range, of: kind))
    }
}
