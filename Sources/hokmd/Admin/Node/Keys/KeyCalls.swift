package import AdminRoutes
package import Calls

extension NodeCalls {
    static let keys: [any NodeCall.Type] = [
        ListKeys.self, AddKey.self, UseKey.self, RemoveKey.self, CheckKeyRemoval.self,
    ]
}

package struct ListKeys: RoutedCall, NodeCall {
    package static let route = AdminRoute.report("/v1/keys")

    package init() {}

    func answer(on node: AdminNode) async -> KeysReport {
        await KeyActions(gossip: node.gossip).keys()
    }
}

/// Accepts an additional cluster key.
package struct AddKey: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/keys/add", "keys add")
    package static var fields: [CallField<Self>] { [.init("key", \.key).required] }

    /// A line of a key file, which is secret.
    package var key = ""

    package init() {}

    func answer(on node: AdminNode) async throws -> ActionReport {
        ActionReport(try await KeyActions(gossip: node.gossip).addKey(key))
    }
}

/// Encrypts with an accepted key from now on.
package struct UseKey: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/keys/use", "keys use")
    package static var fields: [CallField<Self>] { [.init("id", \.id).required.audited(.subject)] }

    package var id = ""

    package init() {}

    func answer(on node: AdminNode) async throws -> ActionReport {
        ActionReport(try await KeyActions(gossip: node.gossip).useKey(id))
    }
}

/// Stops accepting a key.
package struct RemoveKey: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/keys/remove", "keys remove")
    package static var fields: [CallField<Self>] {
        [.init("id", \.id).required.audited(.subject), .init("now", \.isLeaked).audited(.named)]
    }

    package var id = ""
    /// Whether players who return with a token made with the key lose their seats.
    package var isLeaked = false

    package init() {}

    func answer(on node: AdminNode) async throws -> ActionReport {
        let keys = KeyActions(gossip: node.gossip)
        return ActionReport(
            try await isLeaked ? keys.revokeKey(id) : keys.removeKey(id, asking: node.queries))
    }
}
