import Admin
import Gossip
import JSON
import Link
import NIOCore
import Policy
import Rooms
import Scaler
import Synchronization
import YAML

/// Carries out operators' actions, on this node or by a message to the member that they are about.
struct OperatorActions {
    let node: LocalNode
    let gossip: GossipService
    let output: LogOutput

    private var keys: KeyActions { KeyActions(gossip: gossip) }

    func perform(_ action: AdminAction) async throws(AdminRefusal) -> String {
        switch action {
        case .drain(let name): return try drain(try member(name ?? node.name))
        case .forget(let name): return try forget(try member(name))
        case .recover(let lost): return try await RecoverAction(gossip: gossip).perform(lost: lost)
        case .announce(let text): return announce(text)
        case .addKey(let text): return try await keys.addKey(text)
        case .useKey(let id): return try await keys.useKey(id)
        case .removeKey(let id): return try await keys.removeKey(id)
        case .revokeKey(let id): return try await keys.revokeKey(id)
        case .switchPolicy(let policy, let until, let name):
            return try await switchPolicy(to: policy, until: until, by: name)
        case .rollout(let order):
            return try await orderScaler(NodeQuery(.changeRollout, order.parameters))
        case .setLogLevel(let text):
            guard let level = LogLevel(rawValue: text) else {
                throw AdminRefusal(
                    .invalid, "\(quoted(text)) where one of \(LogLevel.placeholder) is expected")
            }
            output.level = level
            return "log level is \(level.text)"
        }
    }

    private func member(_ name: String) throws(AdminRefusal) -> ClusterMember {
        guard let member = gossip.snapshot.member(named: name) else {
            throw AdminRefusal(.notFound, "there is no member \(quoted(name))")
        }
        return member
    }

    private func drain(_ member: ClusterMember) throws(AdminRefusal) -> String {
        guard member.status.isPresent else {
            throw AdminRefusal(.conflict, "\(member.name) is \(member.status)")
        }
        guard member.modes.contains(.server) else {
            throw AdminRefusal(.unsupported, "\(member.name) hosts no rooms: stop it with SIGTERM")
        }
        let snapshot = gossip.snapshot
        switch node.drains.withLock({ $0.order(member, in: snapshot, now: .now) }) {
        case .ordered:
            gossip.drain(member.id)
            return "\(member.name) drains; its rooms go to other servers"
        case .noMajority:
            throw AdminRefusal(
                .unavailable, "too few voters are reachable: no room can move before they are back")
        case .noOtherServer:
            throw AdminRefusal(
                .conflict,
                "\(member.name) is the only server that stays, so its rooms have nowhere to go; "
                    + "SIGTERM stops it")
        }
    }

    private func forget(_ member: ClusterMember) throws(AdminRefusal) -> String {
        guard member.name != node.name else {
            throw AdminRefusal(.conflict, "\(member.name) is this node, and alive")
        }
        guard !member.status.isPresent else {
            throw AdminRefusal(
                .conflict, "\(member.name) is \(member.status): drain it, or stop it")
        }
        gossip.forget(member.id)
        return "\(member.name) is forgotten"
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
        let answer = try await NodeQueries(node: node, gossip: gossip).askActingScaler(query)
        return (try? JSONValue.parse(answer.json))?["done"]?.string ?? "done"
    }

    private func announce(_ text: String) -> String {
        gossip.announce(Array(text.utf8))
        // Gossip delivers an announcement to the other nodes only.
        _ = node.game?.rooms?.announce(text)
        return "announced"
    }
}
