import Admin
internal import Core
import Game
import Gateway
import Gossip
import Link
import NIOCore
import Policy
import Rooms
import Scaler
import Synchronization
import YAML

/// Provides the reports of the admin port about this node and its cluster.
struct NodeAdminSource: AdminSource {
    let settings: Settings
    let node: LocalNode
    let gossip: GossipService
    let output: LogOutput
    let alarms: AlarmWatch

    func notReadyReason() async -> String? {
        switch node.phase {
        case .starting: gossip.snapshot.refusal ?? "starting"
        case .stopping: "stopping"
        case .running:
            await UnlinkedServer(gossip.snapshot, ownTotals())?.reason
                ?? gossip.snapshot.notReadyReason
        }
    }

    func status() async -> StatusReport {
        let snapshot = gossip.snapshot
        var status = StatusReport(
            cluster: snapshot.cluster, node: node.name, version: Hokmd.version,
            mode: settings.mode.text, uptimeSeconds: Int(node.uptime / .seconds(1)),
            notReadyReason: await notReadyReason(), hasQuorum: snapshot.seesMajority,
            addresses: addresses)
        status.view = snapshot.view.map { view in summary(of: view, in: snapshot) }
        await refreshOwnLoad()
        status.nodes = snapshot.members.map(summary)
        let ours = snapshot.participants
        let reading = ClusterReading(snapshot, node.reports)
        let load = reading.load
        status.rooms = RoomsSummary(
            total: load.rooms, replicated: load.rooms - load.unreplicatedRooms,
            unreplicated: load.unreplicatedRooms, paused: load.pausedRooms)
        (status.players, status.capacity) = (load.players, load.capacity)
        status.connections = ours.reduce(0) { $0 + (reportedStatus(of: $1)?.connections ?? 0) }
        status.queue = load.queue
        status.scaler = scaler(in: snapshot)
        let alarms = alarms.update(await ownTotals())
        (status.alarms, status.lastAlarm) = (alarms.all, alarms.lastEnded)
        status.overview = node.history.withLock { $0.overview(reading) }
        status.now = SystemClock.nanoseconds
        return status
    }

    func members() async -> MembersReport {
        let snapshot = gossip.snapshot
        await refreshOwnLoad()
        return MembersReport(
            cluster: snapshot.cluster, node: node.name, hasQuorum: snapshot.seesMajority,
            members: snapshot.members.map(report))
    }

    func scaling() async -> ScalingReport {
        node.scaler?.status?.report(at: .now) ?? ScalingReport(scaler(in: gossip.snapshot))
    }

    func scalingTrace() async -> String? { await node.scaler?.trace() }

    func logLevel() async -> String { output.level.text }

    func keys() async -> KeysReport { await KeyActions(gossip: gossip).keys() }

    func perform(_ action: AdminAction) async throws(AdminRefusal) -> String {
        try await OperatorActions(node: node, gossip: gossip, output: output).perform(action)
    }

    /// The metrics of the game, the cluster and the scaler.
    func families() async -> [MetricFamily] {
        var families = Collectors.cluster(await status())
        families += Collectors.gossip(gossip.counters)
        families += node.scaler?.status?.families ?? []
        families += node.clusterFigures.map(UsageCollectors.scaler) ?? []
        families += TrafficTotals.current.families
        guard let game = node.game else { return families }
        if let listener = game.listener {
            families += Collectors.gateway(
                listener.counters, connections: listener.connections)
        }
        if let totals = try? await game.rooms?.totals().get() {
            families += Collectors.rooms(totals)
        }
        return families
    }

    /// Updates this node's own load report. Those of other servers may be up to a second old.
    func refreshOwnLoad() async {
        guard let totals = await ownTotals() else { return }
        node.reports.store(
            NodeReport.Load(
                players: totals.counters.players, capacity: totals.capacity,
                weight: UInt32(clamping: settings.weight), rooms: totals.rooms,
                unreplicatedRooms: totals.unreplicatedRooms, pausedRooms: totals.pausedRooms,
                queue: totals.queueLength), of: gossip.snapshot.own.id)
    }

    /// The metrics of this node's rooms; nil if it hosts none.
    private func ownTotals() async -> RoomsTotals? {
        try? await node.game?.rooms?.totals().get()
    }

    // MARK: Parts of reports

    private func summary(of view: View, in snapshot: ClusterSnapshot) -> ViewSummary {
        func names(_ state: View.Server.State) -> [String] {
            view.servers.filter { $0.state == state }.map { snapshot.name(of: $0.id) }
        }
        return ViewSummary(
            number: view.number, serving: names(.serving), draining: names(.draining),
            voters: view.voters.members.map { snapshot.name(of: $0.node) })
    }

    /// The latest load report of a member; nil if the member is gone, because other servers have
    /// its rooms now.
    private func load(of member: ClusterMember) -> NodeReport.Load? {
        member.status.isPresent ? node.reports.load(of: member.id) : nil
    }

    /// The summary of a node. It is current for this node, and up to a second old for others.
    private func reportedStatus(of member: ClusterMember) -> NodeReport.Status? {
        guard member.name == node.name else {
            return member.status.isPresent ? node.reports.status(of: member.id) : nil
        }
        var reportedStatus = node.reportedStatus(
            cpu: nil, figures: node.reports.own?.status.figures)
        reportedStatus.cpuPermille = node.reports.own?.status.cpuPermille
        return reportedStatus
    }

    private func summary(of member: ClusterMember) -> NodeSummary {
        var summary = NodeSummary(
            member, load: load(of: member), status: reportedStatus(of: member))
        if [.suspect, .failed].contains(member.status), let age = node.reports.age(of: member.id) {
            let load = node.reports.load(of: member.id)
            summary.before = NodeSummary.LastReport(
                ageSeconds: Int(age / .seconds(1)), rooms: load?.rooms ?? 0,
                players: load?.players ?? 0,
                connections: node.reports.status(of: member.id)?.connections ?? 0)
        }
        return summary
    }

    private func report(of member: ClusterMember) -> MemberReport {
        MemberReport(
            node: member.name, status: member.status.report, modes: member.modes.names,
            state: member.reportedState, zone: member.zone, version: member.version,
            gossip: member.address.description, link: member.linkAddress?.description,
            players: member.playerAddress?.description, admin: member.adminAddress?.description,
            rooms: load(of: member)?.rooms ?? 0,
            connections: reportedStatus(of: member)?.connections ?? 0)
    }

    /// The state of the active scaler, on any node. If there is none, the state of this node's own
    /// scaler.
    private func scaler(in snapshot: ClusterSnapshot) -> ScalerSummary? {
        let own = node.scaler?.status
        guard own?.report.isActing != true else { return own?.summary(at: .now) }
        for member in snapshot.present where member.name != node.name {
            guard let acting = reportedStatus(of: member)?.scaler else { continue }
            return ScalerSummary(
                acting: member.name, policy: acting.policy.map { PolicySummary($0) },
                instances: acting.instances,
                lastDecision: acting.decision.map { DecisionReport($0, at: .now) },
                lastAction: acting.action.map { DecisionReport($0, at: .now) })
        }
        return own?.summary(at: .now)
    }

    private var addresses: Addresses {
        let own = gossip.snapshot.own
        return Addresses(
            players: node.game?.playerPort?.address.text, gossip: own.address.description,
            link: own.linkAddress?.description, admin: node.admin?.text)
    }
}

extension NodeSummary {
    init(_ member: ClusterMember, load: NodeReport.Load?, status: NodeReport.Status?) {
        self.init(
            node: member.name, status: member.status.report, state: member.reportedState,
            modes: member.modes.names, zone: member.zone, version: member.version,
            rooms: load?.rooms ?? 0, players: load?.players ?? 0,
            connections: status?.connections ?? 0,
            cpu: status?.cpuPermille.map { Double($0) / 1_000 }, memoryBytes: status?.memoryBytes)
        figures = status?.figures
    }
}

extension MemberStatus {
    fileprivate var report: MemberReport.Status {
        switch self {
        case .alive: .alive
        case .suspect: .suspect
        case .failed: .failed
        case .left: .left
        }
    }
}

extension ClusterMember {
    fileprivate var reportedState: MemberReport.State {
        switch state {
        case .joining: .joining
        case .warming: isOnStandby ? .standby : .warming
        case .ready: .ready
        case .draining: .draining
        }
    }
}

extension Metadata.Modes {
    /// The names that the flag `--mode` uses.
    fileprivate var names: [String] {
        [(Self.server, "server"), (.balancer, "balancer"), (.scaler, "scaler")]
            .filter { contains($0.0) }.map(\.1)
    }
}
