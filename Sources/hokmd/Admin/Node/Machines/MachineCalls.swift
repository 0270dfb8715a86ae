package import AdminRoutes
package import Calls
internal import Core
internal import Gossip
internal import Scaler

extension NodeCalls {
    static let machines: [any NodeCall.Type] = [
        Invite.self, Drain.self, Forget.self, Leave.self, Recover.self, GetChallengeAnswer.self,
        MovePlayers.self,
    ]
}

/// Issues an invitation for one new node. The answer is secret and never logged.
package struct Invite: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/invite", "invite")
    package static var fields: [CallField<Self>] { [.line("expires", \.expires).audited(.named)] }

    package var expires: String?

    package init() {}

    func answer(on node: AdminNode) async throws -> ActionReport {
        ActionReport(try await node.parts.invite(expires: expires))
    }
}

/// Moves the rooms and players of nodes to others, so that they can be stopped.
package struct Drain: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/drain", "drain")
    package static var fields: [CallField<Self>] { [.init("node", \.names).audited(.subject)] }

    /// A `NameList`; nil for the node that receives the call.
    package var names: String?

    package init() {}

    func answer(on node: AdminNode) throws -> ActionReport {
        ActionReport(try node.drains.drain(node.ids(names ?? node.name), in: node.gossip))
    }
}

/// Removes failed members that will not return: all of them, or none if one is present.
package struct Forget: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/forget", "forget")
    package static var fields: [CallField<Self>] {
        [.init("node", \.names).required.audited(.subject)]
    }

    /// A `NameList`.
    package var names = ""

    package init() {}

    func answer(on node: AdminNode) async throws -> ActionReport {
        let snapshot = node.gossip.snapshot
        let list = NameList([names]).names
        // A rented machine may never have been a member.
        let strangers = list.filter { LaunchedNode.isName($0) && (try? node.ids($0)) == nil }
        let members = list.filter { !strangers.contains($0) }.joined(separator: ",")
        let ids = members.isEmpty && !strangers.isEmpty ? [] : try node.ids(members)
        for member in snapshot.present where ids.contains(member.id) {
            throw AdminRefusal.conflict(
                member.name == node.name
                    ? "\(member.name) is this node, and alive"
                    : "\(member.name) is \(member.status): drain it, or stop it")
        }
        try await forgetMachines(list.filter(LaunchedNode.isName), strangers: strangers, on: node)
        for id in ids { node.gossip.forget(id) }
        // The operator may stop the next node at once.
        await node.gossip.wait(within: .seconds(5)) { snapshot in
            !snapshot.seesMajority || !ids.contains { snapshot.view?.voters.contains($0) == true }
        }
        let forgotten = ids.map(snapshot.name(of:)) + strangers
        return ActionReport(forgotten.map { "\($0) is forgotten" }.joined(separator: "; "))
    }

    /// Ends the scaler's wait for a former provisioner that fails. Members can be forgotten without a scaler.
    private func forgetMachines(_ machines: [String], strangers: [String], on node: AdminNode)
        async throws
    {
        guard !machines.isEmpty else { return }
        let call = ForgetMachines {
            $0.names = machines.joined(separator: ",")
            $0.strangerNames = strangers.joined(separator: ",")
        }
        do { _ = try await node.commandScaler(call) } catch {
            guard strangers.isEmpty else { throw error }
        }
    }
}

/// Hands this node's vote and data over for good, and then stops the node.
package struct Leave: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/leave", "leave")
    /// The refusal while a large store is still being copied. The caller then repeats the call.
    package static let unfinished =
        "the other nodes have not taken this node's vote and data over yet"
    package static let returnAdvice =
        "join one first, or run `hokmd machines return --all` and wait until they are gone"

    package init() {}

    package static func lack(ofScalerFor machines: [String]) -> String {
        "no other scaler could delete the rented machines \(machines.joined(separator: ", "))"
    }

    func answer(on node: AdminNode) async throws -> ActionReport {
        let rented = node.parts.scaler?.status?.report.rented.map(\.name) ?? []
        return ActionReport(try await LeaveAction(gossip: node.gossip, rented: rented).perform())
    }
}

/// Continues a cluster without the voters that were its majority, or with a database that the store has refused.
package struct Recover: RoutedCall, NodeCall {
    package static let route = AdminRoute.action("/v1/recover", "recover")
    package static var fields: [CallField<Self>] {
        [
            .line("lost", \.lost, bytesMax: AdminLimits.announcementBytesMax).audited(.subject),
            .init("database", \.isForDatabase).audited(.named),
        ]
    }

    /// A `NameList`.
    package var lost: String?
    package var isForDatabase = false

    package init() {}

    package func validate() throws(AdminRefusal) {
        if isForDatabase, lost != nil {
            throw .invalid("\"lost\" and \"database\" exclude each other")
        }
    }

    func answer(on node: AdminNode) async throws -> ActionReport {
        guard !isForDatabase else {
            guard !node.parts.configuration.isCopy else {
                throw AdminRefusal.conflict(
                    "this cluster is a copy, and the original may be using that database; "
                        + "if the original is gone for good, run `hokmd restore --original-is-gone` first"
                )
            }
            return try await node.queries.ask(RecoverDatabase())
        }
        if let refusal = node.gossip.snapshot.refusal {
            throw AdminRefusal.conflict("other nodes still run, so nothing was changed: \(refusal)")
        }
        let action = RecoverAction(
            gossip: node.gossip, reports: node.reports, meter: node.parts.store?.meter)
        let hadView = node.gossip.snapshot.view != nil
        let report = try await action.perform(lost: lost.map { [$0] } ?? [])
        // Without a view, the files may be copies of a cluster that still runs.
        let copy = ". It is a copy until you run `hokmd restore --original-is-gone`"
        return ActionReport(report + (hadView ? "" : copy))
    }
}

/// Returns the answer to an ACME challenge, from the balancer whose client has written it.
package struct GetChallengeAnswer: NodeCall {
    package struct Answer: CallAnswer, Codable {
        package var answer: String
    }

    package static let topic: UInt8? = 16
    package static var fields: [CallField<Self>] { [.init("token", \.token)] }

    package var token = ""

    package init() {}

    func answer(on node: AdminNode) async throws -> Answer {
        guard let text = await node.parts.challengeAnswer(to: token) else {
            throw AdminRefusal(.notFound, "no such challenge")
        }
        return Answer(answer: text)
    }
}

/// The scaler's request to a balancer that has too many players.
package struct MovePlayers: NodeCall {
    package static let topic: UInt8? = 31
    package static var fields: [CallField<Self>] {
        [.init("count", \.count, in: 0...1_000_000), .init("delay", \.delaySeconds, in: 0...3_600)]
    }

    package var count = 0
    package var delaySeconds = 0

    package init() {}

    func answer(on node: AdminNode) async throws -> ActionReport {
        node.parts.movePlayers(count, after: .seconds(delaySeconds))
        return ActionReport("moving \(count) players")
    }
}

extension AdminNode {
    /// The nodes of a `NameList`, which must not be empty.
    fileprivate func ids(_ list: String) throws(AdminRefusal) -> [NodeID] {
        let snapshot = gossip.snapshot
        let ids = try NameList([list]).ids(in: snapshot, or: reports.awaitedServers(in: snapshot))
        guard !ids.isEmpty else { throw .noMember(list) }
        return ids
    }
}
