internal import Gossip
package import Link

/// What a node has found in the cluster's reports since its previous sample.
package struct ClusterSample: Sendable {
    /// Their counts do not include the outage.
    package var metrics = PeriodMetrics()
    /// The rooms among these counts that ended with their servers, and that no server has counted.
    package var roomsFoundLost = 0
    package var outage: Outage?
}

/// The history of a node and of its cluster that the node keeps in memory.
package struct LocalHistory {
    package let formerRun: FormerRun?
    private(set) var live: LiveHistory
    private(set) var ownHour = TimeSeries(stepSeconds: 5, stepsKept: 720)
    private(set) var ownDay = TimeSeries(stepSeconds: 60, stepsKept: 1_440)
    package private(set) var activity = RecentActivity()
    private var meter = ActivityMeter()
    var losses = RoomLossMeter()
    /// From the last active scaler, so that the seats do not jump while no scaler acts.
    private var seatsPerServer: Int?
    private(set) var lastUptime = Duration.zero
    private var outages: OutageMeter
    /// Whether the cluster had players when it last served. A stop sends them away.
    private(set) var hasPlayers: Bool

    /// The time after which a node no longer waits for the first reports of the others.
    private static let reportsAwaited = Duration.seconds(10)

    init(continuing live: LiveHistory = LiveHistory(), after formerRun: FormerRun? = nil) {
        self.live = live
        self.formerRun = formerRun
        outages = OutageMeter(formerRun)
        hasPlayers = formerRun?.hadPlayers ?? false
    }

    /// Adds a sample. Called once a second.
    ///
    /// - Parameters:
    ///   - seconds: the time in seconds since 1970.
    ///   - steadyTime: the time since 1970 at the node's start, plus its uptime.
    mutating func record(
        _ snapshot: ClusterSnapshot, _ reports: ReportStore, uptime: Duration, at seconds: Int,
        steadyTime: Duration
    ) -> ClusterSample {
        defer { lastUptime = uptime }
        recordOwn(reports.own?.status, reports.load(of: snapshot.own.id), uptime: uptime)
        let reading = ClusterReading(snapshot, reports)
        seatsPerServer = reading.scaling?.seatsPerServer ?? seatsPerServer
        var metrics = reading.sample(seatsPerServer: seatsPerServer)
        metrics.setLength(seconds: (uptime - lastUptime) / .seconds(1))
        metrics.counts = increase(snapshot, reports, at: steadyTime)
        for node in reading.metrics { losses.receive(node.store, at: steadyTime) }
        let present = snapshot.seesMajority ? Set(snapshot.present.map(\.id)) : nil
        let lost = losses.settle(&metrics.counts, present: present, at: steadyTime)
        let outage = findOutage(snapshot, reading, uptime: uptime, at: seconds)
        let sample = ClusterSample(metrics: metrics, roomsFoundLost: lost, outage: outage)
        metrics[.pauseMax] = max(metrics[.pauseMax] ?? 0, outage?.pauseSeconds ?? 0)
        metrics.counts[.secondsDown] = min(outage?.seconds ?? 0, seconds % 86_400 + 1)
        activity.add(metrics.counts, uptime: uptime, at: seconds)
        metrics.counts[.secondsDown] = min(outage?.seconds ?? 0, 3_600)
        // A node that receives no reports leaves a gap, because zero would be wrong.
        live.add(metrics, isGap: snapshot.view == nil || reading.load.capacity == 0, uptime: uptime)
        return sample
    }

    mutating func recordOwn(
        _ status: NodeReport.Status?, _ load: NodeReport.Load?, uptime: Duration
    ) {
        var metrics = PeriodMetrics(status)
        metrics[.players] = Double(load?.players ?? 0)
        metrics[.rooms] = Double(load?.rooms ?? 0)
        let now = uptime.components.seconds
        ownHour.add(metrics, at: now, now: now)
        ownDay.add(metrics, at: now, now: now)
    }

    /// What the nodes have counted since the previous call.
    private mutating func increase(
        _ snapshot: ClusterSnapshot, _ reports: ReportStore, at time: Duration
    ) -> Counts {
        var counts = Counts()
        // Includes members that are gone: their last report may not be counted yet.
        for member in snapshot.members {
            let isOwn = member.id == snapshot.own.id
            let status = isOwn ? reports.own?.status : reports.status(of: member.id)
            guard let metrics = status?.metrics else { continue }
            counts += meter.increase(metrics, of: member.id, at: time)
            // The report of a member that is gone would be accounted for again and again.
            guard member.status.isPresent, let load = reports.load(of: member.id) else { continue }
            losses.receive(metrics, rooms: load.rooms, of: member.id, at: time)
        }
        return counts
    }

    private mutating func findOutage(
        _ snapshot: ClusterSnapshot, _ reading: ClusterReading, uptime: Duration, at now: Int
    ) -> Outage? {
        let canTell = snapshot.seesMajority && snapshot.own.state != .draining
        let serves = canTell ? snapshot.hasServers && snapshot.hasBalancer : nil
        if serves == true { hasPlayers = reading.load.players > 0 }
        func runs() -> [OutageMeter.Run]? {
            let runs = reading.statuses.compactMap { member, status in
                status.metrics.map { metrics in
                    let start = now - metrics.uptimeSeconds
                    return OutageMeter.Run(
                        modes: member.modes, start: start,
                        formerEnd: metrics.downSeconds.map { start - $0 })
                }
            }
            let isComplete = runs.count == snapshot.participants.count
            return isComplete || uptime > Self.reportsAwaited ? runs : nil
        }
        return outages.observe(
            serves: serves, runs: runs, uptime: Int(uptime.components.seconds), now: now)
    }

    /// The cluster's seats and today's counts, also while no scaler acts.
    package func overview(_ reading: ClusterReading) -> (seats: Int, today: Counts) {
        (reading.seats(perServer: seatsPerServer), reading.scaling?.today ?? activity.today)
    }
}

extension ClusterSnapshot {
    /// Whether a node takes players' connections.
    var hasBalancer: Bool {
        participants.contains { $0.modes.contains(.balancer) && $0.state != .joining }
    }
}
