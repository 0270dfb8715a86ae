package import AdminRoutes
package import Calls
package import Logging

extension NodeCalls {
    static let status: [any NodeCall.Type] = [
        GetStatus.self, GetNodeMetrics.self, GetMembers.self, GetLogLevel.self, SetLogLevel.self,
    ]
}

package struct GetStatus: RoutedCall, NodeCall {
    package static let route = AdminRoute.report("/v1/status").with { $0.showsOperator = true }
    package var reuse: AdminRoute.Reuse { .forDashboards }

    package init() {}

    func answer(on node: AdminNode) async -> StatusReport {
        var status = await StatusReader(node: node).status()
        let snapshot = node.gossip.snapshot
        status.survives = Survival(snapshot, hasDatabase: status.storage?.database != nil)
        status.migration = .init(snapshot, obstacle: node.parts.importer?.obstacle)
        return status
    }
}

package struct GetMembers: RoutedCall, NodeCall {
    package static let route = AdminRoute.report("/v1/members")

    package init() {}

    func answer(on node: AdminNode) async -> MembersReport {
        await StatusReader(node: node).members()
    }
}

/// Returns the least important level that is logged.
package struct GetLogLevel: RoutedCall, NodeCall {
    package struct Answer: CallAnswer, Codable {
        package var level: String
    }

    package static let route = AdminRoute.report("/v1/log-level")

    package init() {}

    func answer(on node: AdminNode) -> Answer { Answer(level: node.parts.logLevel.rawValue) }
}

package struct SetLogLevel: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/log-level", "log-level")
    package static var fields: [CallField<Self>] {
        [.init("level", \.level).required.audited(.subject)]
    }

    package var level = Logger.Level.info

    package init() {}

    func answer(on node: AdminNode) -> ActionReport {
        node.parts.logLevel = level
        return "log level is \(level.rawValue)"
    }
}

extension Logger.Level: CallValue {}
