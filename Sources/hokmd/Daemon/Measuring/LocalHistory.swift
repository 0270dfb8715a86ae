import Gossip
import Link

/// What a node keeps in memory about its own past and that of its cluster.
struct LocalHistory {
    private(set) var live = LiveHistory()
    private(set) var own = NodeHistory()
    private(set) var activity = RecentActivity()
    private var meter = ActivityMeter()
    private var losses = RoomLossMeter()
    /// From the last active scaler, so that the seats do not jump while no scaler acts.
    private var seatsPerServer: Int?
    private var lastUptime = Duration.zero

    /// Adds a sample. Called once a second.
    ///
    /// - Parameter seconds: the time in seconds since 1970.
    mutating func record(
        _ snapshot: ClusterSnapshot, _ reports: ReportStore, uptime: Duration, at seconds: Int
    ) {
        defer { lastUptime = uptime }
        let summary = NodeSummary(
            snapshot.own, load: reports.load(of: snapshot.own.id), status: reports.own?.status)
        own.add(summary, uptime: uptime)
        let reading = ClusterReading(snapshot, reports)
        seatsPerServer = reading.scaling?.seatsPerServer ?? seatsPerServer
        var sample = reading.sample(seatsPerServer: seatsPerServer)
        sample.seconds = (uptime - lastUptime) / .seconds(1)
        // Includes members that are gone: their last report may not be counted yet.
        for member in snapshot.members {
            let isOwn = member.id == snapshot.own.id
            let figures =
                isOwn ? reports.own?.status.figures : reports.status(of: member.id)?.figures
            guard let figures else { continue }
            sample.activity += meter.increase(figures, of: member.id, at: uptime)
            // The report of a member that is gone would be accounted for again and again.
            guard member.status.isPresent, let load = reports.load(of: member.id) else { continue }
            losses.receive(figures, rooms: load.rooms, of: member.id, at: uptime)
        }
        for figures in reading.figures { losses.receive(figures.store, at: uptime) }
        let present = snapshot.seesMajority ? Set(snapshot.present.map(\.id)) : nil
        losses.settle(&sample.activity, present: present, at: uptime)
        activity.add(sample.activity, uptime: uptime, at: seconds)
        // A node that receives no reports leaves a gap, because zero would be wrong.
        guard snapshot.view != nil, reading.load.capacity > 0 else { return }
        live.add(sample, uptime: uptime)
    }

    /// The cluster's seats and today's counts, also while no scaler acts.
    func overview(_ reading: ClusterReading) -> (seats: Int, today: ActivityCounts) {
        (reading.seats(perServer: seatsPerServer), reading.scaling?.today ?? activity.today)
    }
}
