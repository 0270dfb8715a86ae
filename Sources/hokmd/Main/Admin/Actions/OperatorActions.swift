import Admin
import Core
import Gossip
import Link
import Logging
import Policy
import Rooms
import StoreRuntime
import Synchronization
import YAML

/// Carries out operators' actions, on this node or by a message to the member that they are about.
final class OperatorActions: Sendable {
    private let queries: NodeQueries
    private let reports: ReportStore
    private let game: RunningGame
    private let invitations: InvitationDesk
    private let output: LogOutput
    private let drains = Mutex(DrainOrders())

    init(
        queries: NodeQueries, reports: ReportStore, game: RunningGame, invitations: InvitationDesk,
        output: LogOutput
    ) {
        self.queries = queries
        self.reports = reports
        self.game = game
        self.invitations = invitations
        self.output = output
    }

    private var gossip: GossipService { queries.gossip }
    private var keys: KeyActions { KeyActions(gossip: gossip) }
    private var users: UserOrders { UserOrders(queries: queries) }

    func perform(_ action: AdminAction, by operatorName: String?) async throws(AdminRefusal)
        -> String
    {
        switch action {
        case .drain(let name): return try drain(name ?? queries.name)
        case .forget(let name): return try await forget(name)
        case .leave: return try await LeaveAction(gossip: gossip).perform()
        case .recover(let lost):
            let action = RecoverAction(gossip: gossip, reports: reports, meter: game.store?.meter)
            return try await action.perform(lost: lost)
        case .recoverDatabase: return try await orderStore(NodeQuery(.recoverDatabase))
        case .announce(let text): return announce(text)
        case .invite(let expires):
            return try await invitations.issue(
                expires: expires)
        case .issueToken:
            // A port without a token file has answered this itself.
            throw AdminRefusal(.conflict, "this node has an admin-token-file: use your token in it")
        case .addKey(let text): return try await keys.addKey(text)
        case .useKey(let id): return try await keys.useKey(id)
        case .removeKey(let id): return try await keys.removeKey(id)
        case .revokeKey(let id): return try await keys.revokeKey(id)
        case .switchPolicy(let policy, let until):
            return try await switchPolicy(to: policy, until: until, by: operatorName)
        case .rollout(let verb, let version, let strategy):
            let order = [
                "action": verb.rawValue, "version": version, "strategy": strategy,
                "by": operatorName,
            ]
            return try await orderScaler(NodeQuery(.changeRollout, order.compactMapValues { $0 }))
        case .testWebhook: return try await orderStore(NodeQuery(.testWebhook))
        case .resendWebhook(let id, let since):
            let order = ["id": id, "since": since].compactMapValues { $0 }
            return try await orderStore(NodeQuery(.resendWebhook, order))
        case .giveUpWebhook(let id, let before):
            let order = ["id": id, "before": before].compactMapValues { $0 }
            return try await orderStore(NodeQuery(.giveUpWebhook, order))
        case .removeUser(let user): return try await users.remove(user)
        case .eraseUser(let user): return try await users.erase(user)
        case .setLogLevel(let text):
            guard let level = Logger.Level(rawValue: text) else {
                throw AdminRefusal(
                    .invalid, "\(quoted(text)) where one of \(Logger.Level.placeholder) is expected"
                )
            }
            output.level = level
            return "log level is \(level.text)"
        }
    }

    private func ids(_ list: String, in snapshot: ClusterSnapshot) throws(AdminRefusal) -> [NodeID]
    {
        let ids = try NameList([list]).ids(
            in: snapshot, or: reports.awaitedServers(in: snapshot))
        guard !ids.isEmpty else {
            throw AdminRefusal(.notFound, "there is no member \(quoted(list))")
        }
        return ids
    }

    /// Drains all of the servers, or none if one of them is refused.
    private func drain(_ list: String) throws(AdminRefusal) -> String {
        let snapshot = gossip.snapshot
        let servers = try ids(list, in: snapshot).map { id throws(AdminRefusal) in
            let name = snapshot.name(of: id)
            guard let member = snapshot[id], member.status.isPresent else {
                throw AdminRefusal(.conflict, "\(name) is \(snapshot[id]?.status ?? .failed)")
            }
            guard member.modes.contains(.server) || member.modes.contains(.balancer) else {
                throw AdminRefusal(
                    .unsupported, "\(name) has neither rooms nor players: stop it with SIGTERM")
            }
            return member
        }
        try drains.withLock { drains throws(AdminRefusal) in
            var orders = drains
            for server in servers { try order(server, in: snapshot, to: &orders) }
            drains = orders
        }
        for server in servers { gossip.drain(server.id) }
        return servers.map {
            $0.modes.contains(.server)
                ? "\($0.name) drains; its rooms go to other servers"
                : "\($0.name) drains; its players go to other balancers"
        }.joined(separator: "; ")
    }

    private func order(
        _ server: ClusterMember, in snapshot: ClusterSnapshot, to orders: inout DrainOrders
    ) throws(AdminRefusal) {
        switch orders.order(server, in: snapshot, now: .now) {
        case .ordered: break
        case .noMajority:
            throw AdminRefusal(
                .unavailable, "too few voters are reachable: no room can move before they are back")
        case .noOtherServer:
            throw AdminRefusal(
                .conflict,
                "\(server.name) is the only server that stays, so its rooms have nowhere to go; "
                    + "SIGTERM stops it")
        case .noOtherBalancer:
            throw AdminRefusal(
                .conflict,
                "\(server.name) is the only balancer that stays, so its players have nowhere to go; "
                    + "SIGTERM stops it")
        }
    }

    /// Forgets all of the nodes, or none if one of them is present.
    private func forget(_ list: String) async throws(AdminRefusal) -> String {
        let snapshot = gossip.snapshot
        let ids = try ids(list, in: snapshot)
        for member in snapshot.present where ids.contains(member.id) {
            throw AdminRefusal(
                .conflict,
                member.name == queries.name
                    ? "\(member.name) is this node, and alive"
                    : "\(member.name) is \(member.status): drain it, or stop it")
        }
        for id in ids { gossip.forget(id) }
        // The operator may stop the next node at once.
        await gossip.wait(within: .seconds(5)) { snapshot in
            !snapshot.seesMajority || !ids.contains { snapshot.view?.voters.contains($0) == true }
        }
        return ids.map { "\(snapshot.name(of: $0)) is forgotten" }.joined(separator: "; ")
    }

    private func switchPolicy(
        to policy: String?, until: String?, by name: String?
    ) async throws(AdminRefusal) -> String {
        var query = NodeQuery(
            .switchPolicy, ["policy": policy, "by": name].compactMapValues { $0 })
        if let until {
            guard let end = Moment(text: until) else {
                throw AdminRefusal(
                    .invalid,
                    "\(quoted(until)) where a time such as 2027-03-21T18:00:00Z is expected")
            }
            guard end > .now else { throw AdminRefusal(.invalid, "\(end.text) is in the past") }
            query.parameters["until"] = "\(end.milliseconds)"
        }
        return try await orderScaler(query)
    }

    /// Sends a change to the acting scaler, and returns its confirmation.
    private func orderScaler(_ query: NodeQuery) async throws(AdminRefusal) -> String {
        guard gossip.snapshot.seesMajority else {
            throw AdminRefusal(
                .unavailable, "too few voters are reachable: no scaler acts before they are back")
        }
        let answer = try await queries.askActingScaler(query)
        return (try? ActionReport(json: answer.json))?.done ?? "done"
    }

    private func orderStore(_ query: NodeQuery) async throws(AdminRefusal) -> String {
        let answer = try await StoreQueries(queries: queries).ask(query)
        return (try? ActionReport(json: answer.json))?.done ?? "done"
    }

    private func announce(_ text: String) -> String {
        gossip.announce(Array(text.utf8))
        // Gossip delivers an announcement to the other nodes only.
        _ = game.parts?.rooms?.announce(text)
        return "announced"
    }
}
