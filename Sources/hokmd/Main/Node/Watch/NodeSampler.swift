internal import Gateway
internal import Gossip
internal import Link
internal import Monitoring
internal import NIOCore
internal import NodeAdmin
internal import Policy
internal import Rooms
internal import Scaler
internal import StoreRuntime

/// Measures this node's load once a second and publishes it for the scalers. Must be used on its
/// event loop only.
final class NodeSampler {
    /// What the sampler reads and writes.
    struct Needs: Sendable {
        let gossip: GossipService
        let game: RunningGame
        let scaler: ScalerRuntime?
        let counted: NodeMetrics
        let alarms: AlarmWatch
        let audit: AuditTrail
        let reports: ReportStore
        let history: SharedHistory
    }

    private let needs: Needs
    private let groups = ControlGroups()
    private var window = MetricsWindow()
    /// The samples with an outage or a loss, until this node's scaler runs.
    private var earlySamples: [ClusterSample] = []
    private var latency: LatencyWindow
    private var writeTimes: LatencyWindow
    private var trailing = (requests: TrailingTotal(), errors: TrailingTotal())
    private var last: (at: ContinuousClock.Instant, cpu: Double, threads: [String: UInt64])?

    private static let interval = TimeAmount.seconds(1)

    private init(_ needs: Needs) {
        self.needs = needs
        latency = LatencyWindow(bounds: needs.counted.commits.bounds)
        writeTimes = LatencyWindow(bounds: needs.counted.storeWrites.bounds)
    }

    /// Starts to measure. Cancelling the returned task stops it.
    static func start(_ needs: Needs, on loop: any EventLoop) async throws -> RepeatedTask {
        let sampler = try await loop.submit { NIOLoopBound(NodeSampler(needs), eventLoop: loop) }
            .get()
        return loop.scheduleRepeatedAsyncTask(initialDelay: .zero, delay: interval) { _ in
            sampler.value.rooms(on: loop).map { sampler.value.measure($0) }
        }
    }

    /// The metrics of this node's rooms; nil if it runs none or is stopping.
    private func rooms(on loop: any EventLoop) -> EventLoopFuture<RoomsTotals?> {
        guard case .running(let parts) = needs.game.phase, let rooms = parts.rooms else {
            return loop.makeSucceededFuture(nil)
        }
        return rooms.totals().map { RoomsTotals?.some($0) }.hop(to: loop)
    }

    private func measure(_ rooms: RoomsTotals?) {
        needs.audit.log?.reopenIfNeeded()
        var values: [Metric: Double] = [:]
        let process = ProcessMetrics.current
        let machine = Machine(groups)
        measureProcessor(process.cpuSeconds, cores: machine.cores, into: &values)
        if let memory = machine.memoryBytes {
            values[.memory] = Double(process.residentBytes) / memory
        }
        let traffic = TrafficTotals.current
        if let disk = traffic.disk {
            values[.diskRead] = disk.read
            values[.diskWrite] = disk.written
        }
        values[.networkIn] = traffic.received
        values[.networkOut] = traffic.sent
        values[.responseTime] = latency.add(needs.counted.commits.counts)
        let connections = needs.game.listener?.connections
        values[.connections] =
            connections.map(Double.init) ?? rooms.map { Double($0.players) }
        if let rooms { measure(rooms, into: &values) }
        let snapshot = needs.gossip.snapshot
        let own = snapshot.own
        let metrics = metrics(of: own, rooms, traffic, commitP99: values[.responseTime])
        needs.reports.storeOwn(
            NodeReport(
                node: own.name, instance: own.instance,
                values: Dictionary(
                    values.map { ($0.key.rawValue, $0.value) }, uniquingKeysWith: { $1 }),
                status: NodeReport.Status(
                    listener: needs.game.listener, scaler: needs.scaler?.status,
                    cpu: values[.cpu], process: process, alarms: needs.alarms.update(rooms).ofNode,
                    metrics: metrics)))
        needs.reports.removeAll(olderThan: .seconds(60), except: Set(snapshot.members.map(\.id)))
        let sample = needs.history.record(snapshot, needs.reports)
        if let scaler = needs.scaler?.service {
            for each in exchange(&earlySamples, with: []) + [sample] { scaler.record(each) }
        } else if needs.scaler != nil, sample.outage != nil || sample.roomsFoundLost > 0 {
            earlySamples.append(sample)
        }
    }

    /// - Parameter commitP99: in seconds; 0 if there was no commit.
    private func metrics(
        of own: ClusterMember, _ rooms: RoomsTotals?, _ traffic: TrafficTotals, commitP99: Double?
    ) -> ReportedMetrics {
        let listener = needs.game.listener
        var metrics = ReportedMetrics(
            instance: own.instance, uptimeSeconds: Int(needs.history.uptime / .seconds(1)),
            totals: ((rooms?.counters ?? Counts()) + (listener?.counts ?? Counts())).kept)
        metrics.commitP99Seconds = commitP99 == 0 ? nil : commitP99
        metrics.machine = MachineMetrics.bootID
        metrics.downSeconds = needs.history.read { $0.formerRun?.downSeconds }
        metrics.database = needs.game.store?.meter.database
        metrics.advice = needs.alarms.advice?.report
        metrics.spectators = rooms?.spectators ?? 0
        metrics.pausedPlayers = rooms?.pausedPlayers ?? 0
        metrics.connectionsMax = needs.game.parts?.players?.connectionsMax ?? 0
        metrics.awaitedServers = rooms?.storage.awaitedServers ?? []
        let writeP99 = writeTimes.add(needs.counted.storeWrites.counts)
        if let store = needs.game.store?.meter.totals, store.isListed {
            // The store does not record which rooms run. In these cases any may wait to be restored.
            let view = needs.gossip.snapshot.view
            let mayWait = view?.servers.isEmpty == true || view?.store?.departed.isEmpty == false
            metrics.store = ReportedMetrics.Store(
                rooms: store.rooms, orphans: mayWait ? store.rooms : 0, bytes: store.bytes,
                writeP99Seconds: writeP99 == 0 ? nil : writeP99)
        }
        window.add(
            traffic, pause: needs.counted.takeLongestPause(), uptime: needs.history.uptime,
            to: &metrics)
        return metrics
    }

    /// Calculates the CPU metric: the used share of all cores, or the share of one core that the
    /// busiest thread uses, whichever is higher. Rooms run on a single thread, so a server is full
    /// when that thread is busy.
    private func measureProcessor(
        _ cpu: Double, cores: Double, into values: inout [Metric: Double]
    ) {
        let now = ContinuousClock.now
        var threads = MachineMetrics.threadTimes
        // The comparison of policies uses only spare time. As load, it would cause a scale-out.
        let idle =
            needs.scaler?.service?.idleThread.flatMap { threads.removeValue(forKey: $0) } ?? 0
        let cpu = cpu - Double(idle) / 1e9
        defer { last = (now, cpu, threads) }
        guard let last else { return }
        let seconds = (now - last.at) / .seconds(1)
        guard seconds > 0.1 else { return }
        let busiest =
            threads.map { thread, time in
                Double(time &- min(time, last.threads[thread] ?? time)) / 1e9
            }.max() ?? 0
        values[.cpu] = min(1, max(max(0, cpu - last.cpu) / cores, busiest) / seconds)
    }

    private func measure(_ rooms: RoomsTotals, into values: inout [Metric: Double]) {
        let counters = rooms.counters
        values[.players] = Double(rooms.players)
        values[.rooms] = Double(rooms.rooms)
        values[.roomsCreated] = Double(counters[.roomsOpened])
        values[.queueLength] = Double(rooms.queueLength)
        values[.requests] = trailing.requests.add(Double(counters[.inputs]))
        // Problems for players that the servers caused, and not the players.
        let errors =
            counters[.pauses] + counters[.roomsWithStaleCopies] + counters[.recordsUnusable]
            + counters[.copiesUnreadable]
        values[.errors] = trailing.errors.add(Double(errors))
    }
}

/// Calculates the metrics of a node that cover its last ten seconds.
struct MetricsWindow {
    private var samples: [(uptime: Duration, traffic: TrafficTotals, pause: Duration)] = []

    /// Adds a sample, and sets the rates and the longest pause of `metrics`.
    ///
    /// - Parameter pause: the longest pause of a room that ended since the previous sample.
    mutating func add(
        _ traffic: TrafficTotals, pause: Duration, uptime: Duration,
        to metrics: inout ReportedMetrics
    ) {
        samples = samples.suffix(LatencyWindow.samplesMax) + [(uptime, traffic, pause)]
        metrics.longestPauseSeconds = samples.reduce(pause) { max($0, $1.pause) } / .seconds(1)
        let old = samples[0].traffic
        let seconds = (uptime - samples[0].uptime) / .seconds(1)
        guard seconds > 0.1 else { return }
        func rates(_ read: Double, _ written: Double) -> ReportedMetrics.Traffic {
            ReportedMetrics.Traffic(read: Int(read / seconds), written: Int(written / seconds))
        }
        metrics.network = rates(traffic.received - old.received, traffic.sent - old.sent)
        if let new = traffic.disk, let old = old.disk {
            metrics.disk = rates(new.read - old.read, new.written - old.written)
        }
    }
}

/// Delays a total, so that its increase in a second is the mean of the last ten seconds.
///
/// Failures come in bursts. A rule such as `rate(errors) > 5% for 2m` must hold in every second, which
/// the plain increase does not even in a lasting outage.
struct TrailingTotal {
    private var totals = [Double](repeating: 0, count: 10)

    /// Called once a second. The result never decreases, and reaches a total that stays the same.
    mutating func add(_ total: Double) -> Double {
        totals = totals.dropFirst() + [total]
        return totals.reduce(0, +) / Double(totals.count)
    }
}
