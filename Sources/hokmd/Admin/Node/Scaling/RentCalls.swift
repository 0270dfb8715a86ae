package import AdminRoutes
package import Calls
package import Scaler

extension NodeCalls {
    static let rent: [any NodeCall.Type] = [
        GetMachines.self, GiveBack.self, ReturnMachines.self, GetTrial.self, StartTrial.self,
        CancelTrial.self, ChangeTrial.self, ForgetMachines.self,
    ]
}

/// Lists the servers and balancers that the scaler has launched.
package struct GetMachines: RoutedCall, NodeCall {
    package static let route = AdminRoute.report("/v1/machines")
    package static let topic: UInt8? = 36
    package var target: CallTarget { .actingScaler }
    package var reuse: AdminRoute.Reuse { .forDashboards }

    package init() {}

    func answer(on node: AdminNode) async throws -> MachinesReport {
        try await node.scaler().machines()
    }
}

/// Lets the scaler drain and delete machines.
package struct GiveBack: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/machines/return", "machines return")
    package static var fields: [CallField<Self>] {
        [.line("node", \.names).audited(.subject), .init("all", \.isForAll).audited(.named)]
    }

    /// A `NameList`.
    package var names: String?
    package var isForAll = false

    package init() {}

    package func validate() throws(AdminRefusal) {
        let hasNames = NameList([names ?? ""]).field != nil
        guard hasNames != isForAll else { throw .invalid("needs either \"node\" or \"all\"") }
    }

    func answer(on node: AdminNode) async throws -> ActionReport {
        try await node.commandScaler(ReturnMachines { $0.names = NameList([names ?? ""]).field })
    }
}

extension ReturnMachines: NodeCall {
    func answer(on node: AdminNode) async throws -> ActionReport {
        try await node.scaler().returnMachines(self)
    }
}

extension ForgetMachines: NodeCall {
    func answer(on node: AdminNode) async throws -> ActionReport {
        try await node.scaler().forgetMachines(self)
    }
}

/// Returns how far the machine of the running trial has come.
package struct GetTrial: RoutedCall, NodeCall {
    package static let route = AdminRoute.report("/v1/machines/trial")
    package static let topic: UInt8? = 34
    package var target: CallTarget { .actingScaler }

    package init() {}

    func answer(on node: AdminNode) async throws -> TrialReport {
        try await node.scaler().trial()
    }
}

/// Lets the scaler rent one machine, and delete it again once it is ready.
package struct StartTrial: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/machines/try", "machines try")

    package init() {}

    func answer(on node: AdminNode) async throws -> ActionReport {
        try await node.commandScaler(ChangeTrial())
    }
}

/// Lets the scaler delete the machine of the trial without waiting for it.
package struct CancelTrial: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/machines/cancel", "machines cancel")

    package init() {}

    func answer(on node: AdminNode) async throws -> ActionReport {
        try await node.commandScaler(ChangeTrial { $0.cancels = true })
    }
}

extension ChangeTrial: NodeCall {
    func answer(on node: AdminNode) async throws -> ActionReport {
        try await node.scaler().changeTrial(self)
    }
}
