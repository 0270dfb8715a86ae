internal import Core
internal import Gateway
internal import Gossip
internal import Link
internal import Monitoring
internal import Platform
internal import Rooms
internal import Scaler
internal import StoreRuntime

/// Makes the reports about this node and its cluster.
struct StatusReader {
    let node: AdminNode

    /// Longer than a restart takes.
    private static let leftShownMilliseconds: Int64 = 300_000

    private var parts: any NodeParts { node.parts }
    private var gossip: GossipService { node.gossip }
    private var reports: ReportStore { node.reports }
    private var history: SharedHistory { node.history }
    private var scaler: ScalerService? { node.parts.scaler }
    private var name: String { node.name }

    func status() async -> StatusReport {
        let snapshot = gossip.snapshot
        let unreadyReason = await parts.notReadyReason()
        await refreshOwnLoad()
        let reading = ClusterReading(snapshot, reports)
        let load = reading.load
        let alarms = await parts.alarms()
        let connections = snapshot.participants.compactMap { reportedStatus(of: $0)?.connections }
        let now = SystemClock.nanoseconds
        var status = StatusReport(
            cluster: snapshot.cluster, ownName: name, version: parts.version,
            mode: parts.mode, uptimeSeconds: Int(history.uptime / .seconds(1)),
            ready: unreadyReason == nil, unreadyReason: unreadyReason,
            quorum: snapshot.seesMajority
                && !alarms.ofCluster.contains { $0.name == AlarmKind.noQuorum.rawValue },
            view: snapshot.view.map { summary(of: $0, in: snapshot) },
            nodes: listed(in: snapshot).map { summary(of: $0) },
            rooms: StatusReport.Rooms(
                total: load.rooms, replicated: load.rooms - load.unreplicatedRooms,
                unreplicated: load.unreplicatedRooms, paused: load.pausedRooms),
            players: load.players, capacity: load.capacity, connections: connections.reduce(0, +),
            queue: load.queue, scaler: scalerSummary, addresses: addresses,
            alarms: alarms.all.map { $0.reported(at: now) }, lastAlarm: alarms.lastEnded,
            now: RFC3339.text(nanoseconds: now))
        let (seats, today) = history.read { $0.overview(reading) }
        status.addOverview(reading, seats: seats, today: today)
        status.backupAgeSeconds = parts.store?.meter.totals.backupAgeSeconds
        return status
    }

    func members() async -> MembersReport {
        let snapshot = gossip.snapshot
        await refreshOwnLoad()
        return MembersReport(
            cluster: snapshot.cluster, ownName: name, quorum: snapshot.seesMajority,
            members: listed(in: snapshot).map { MembersReport.Member($0, summary(of: $0)) })
    }

    /// The metrics of the game, the cluster and the scaler.
    func families() async -> [MetricFamily] {
        let reading = ClusterReading(gossip.snapshot, reports)
        let today = history.read { $0.overview(reading).today }
        var families = await status().families(roomsLostToday: today[.roomsLost])
        families += gossip.counters.families(of: .gossip)
        families += scaler?.status?.families ?? []
        families += scaler?.status?.metrics.map(Collectors.scaler) ?? []
        families += TrafficTotals.current.families
        if let listener = parts.listener {
            families += Collectors.gateway(
                listener.counters, connections: listener.connections)
        }
        let stored = parts.store?.meter.totals
        families += Collectors.store(rooms: stored?.rooms ?? 0, bytes: stored?.bytes ?? 0)
        families += parts.store?.families ?? []
        if let database = parts.store?.meter.database {
            families.append(
                MetricFamily(
                    "hokmd_store_database_up", .gauge, "Whether this node can use PostgreSQL.",
                    database.isUsable ? 1 : 0))
        }
        if let totals = await parts.totals {
            families += Collectors.rooms(totals)
        }
        return families
    }

    /// Updates this node's own load report. The reports of other servers may be up to a second old.
    private func refreshOwnLoad() async {
        guard let totals = await parts.totals else { return }
        reports.store(
            NodeReport.Load(
                players: totals.players, capacity: totals.capacity,
                weight: parts.weight, rooms: totals.rooms,
                unreplicatedRooms: totals.unreplicatedRooms, pausedRooms: totals.pausedRooms,
                queue: totals.queueLength), of: gossip.snapshot.own.id)
    }

    // MARK: Parts of reports

    /// Gossip remembers a node that has left for a day. Reports omit it sooner, unless the cluster still needs it.
    private func listed(in snapshot: ClusterSnapshot) -> [ClusterMember] {
        let departures = node.courier.departures
        let earliest = SystemClock.milliseconds - Self.leftShownMilliseconds
        let needed = snapshot.view?.nodes ?? []
        return snapshot.members.filter {
            $0.status != .left || needed.contains($0.id) || departures[$0.id] ?? .min >= earliest
        }
    }

    private func summary(of view: View, in snapshot: ClusterSnapshot) -> StatusReport.View {
        func names(_ state: View.Server.State) -> [String] {
            view.servers.filter { $0.state == state }.map { snapshot.name(of: $0.id) }
        }
        return StatusReport.View(
            number: view.number, serving: names(.serving), draining: names(.draining),
            voters: view.voters.members.map { snapshot.name(of: $0.node) })
    }

    /// The latest load report of a member; nil if the member is gone, because other servers have
    /// its rooms now.
    private func load(of member: ClusterMember) -> NodeReport.Load? {
        member.status.isPresent ? reports.load(of: member.id) : nil
    }

    /// The summary of a node. It is current for this node, and up to a second old for others.
    private func reportedStatus(of member: ClusterMember) -> NodeReport.Status? {
        guard member.name == name else {
            return member.status.isPresent ? reports.status(of: member.id) : nil
        }
        var reportedStatus = NodeReport.Status(
            listener: parts.listener, scaler: scaler?.status,
            cpu: nil, metrics: reports.own?.status.metrics)
        reportedStatus.cpuPermille = reports.own?.status.cpuPermille
        return reportedStatus
    }

    private func summary(of member: ClusterMember) -> NodeSummary {
        var summary = NodeSummary(
            member, load: load(of: member), status: reportedStatus(of: member))
        if [.suspect, .failed].contains(member.status), let age = reports.age(of: member.id) {
            let load = reports.load(of: member.id)
            summary.silentSeconds = Int(age / .seconds(1))
            summary.before = NodeSummary.LastReport(
                rooms: load?.rooms ?? 0,
                players: load?.players ?? 0,
                connections: reports.status(of: member.id)?.connections ?? 0)
        }
        return summary
    }

    /// The state of the active scaler, on any node. If there is none, the state of this node's own
    /// scaler.
    var scalerSummary: ScalerSummary? {
        let own = scaler?.status
        guard own?.report.isActing != true else { return own?.summary(at: .now) }
        for member in gossip.snapshot.participants where member.name != name {
            guard let acting = reportedStatus(of: member)?.scaler else { continue }
            return ScalerSummary(
                acting: member.name, policy: acting.policy.map { PolicySummary($0) },
                instances: acting.instances,
                lastDecision: acting.decision.map { DecisionReport($0, at: .now) },
                lastAction: acting.action.map { DecisionReport($0, at: .now) })
        }
        var summary = own?.summary(at: .now)
        // A standby names the scaler whose turn it is. If that one acted, the servers would relay its reports.
        if gossip.snapshot.participants.contains(where: { $0.modes.contains(.server) }) {
            summary?.acting = nil
        }
        return summary
    }

    private var addresses: StatusReport.Addresses {
        let own = gossip.snapshot.own
        return StatusReport.Addresses(
            players: parts.playersAddress, gossip: own.address.description,
            link: own.linkAddress?.description, admin: parts.adminAddress)
    }
}
