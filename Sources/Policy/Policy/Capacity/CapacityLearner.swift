/// Learns from the servers' reports how many players one of them carries at 75 % of its CPU and
/// memory (docs/decisions/scaler.md#capacity).
///
/// It extends the line from a server's quietest minute through its latest one. So the usage of an
/// idle server does not count as the cost of its few players.
package struct CapacityLearner: Sendable {
    /// One server's report of one resource.
    package struct Sample: Sendable {
        var players: Double
        var usage: Double

        package init(players: Double, usage: Double) {
            self.players = min(players, CapacityMeasurement.range.upperBound)
            self.usage = min(usage, 1)
        }
    }

    /// The reports of one server about one resource.
    private struct Track {
        var samples: [Sample] = []
        /// The fewest players and the least usage of all its minutes.
        var quietest = Sample(players: .infinity, usage: 1)
        var playersMax = 0.0
    }

    /// At most one for each resource. Scalers share and store these.
    package var measurements: [CapacityMeasurement] = []
    private var tracks: [Metric: [String: Track]] = [:]
    /// The latest minutes, as far back as each showed a higher limit than the known one.
    private var higher: [Metric: [CapacityMeasurement]] = [:]
    private var seconds = 0
    /// The players' pace in each second of this minute, and in the minute of each measurement.
    private var paces: [Double] = []
    private var keptPace: [Metric: Double] = [:]

    package static let resources = [Metric.cpu, .memory]
    package static let usageMax = 0.75
    /// The measurement of a weekly peak lasts until the next one.
    static let ageMinutesMax = 8 * 1_440
    /// Players who can't move, as in an outage, cost nothing. So a higher limit must last this long,
    /// unless they keep more than `paceShareMin` of their former pace.
    private static let raiseMinutes = 10
    private static let paceShareMin = 0.5
    /// Smaller increases of players and usage can't be told from noise and from warming up.
    private static let riseMin = Sample(players: 100, usage: 0.1)
    /// Above this usage, the CPU time of an idle server is negligible.
    private static let busyCPU = 0.5

    package init() {}

    /// The measurement of the resource that runs out first.
    package var tightest: CapacityMeasurement? { measurements.min { $0.limit < $1.limit } }

    /// Must be called once a second, with the samples of each resource by the server's name. The
    /// minutes of a server that is missing are forgotten.
    ///
    /// - Parameter pace: the requests of a player in a second; nil if that is unknown.
    package mutating func observe(pace: Double? = nil, _ samples: (Metric) -> [String: Sample]) {
        if let pace { paces.append(pace) }
        seconds = (seconds + 1) % 60
        for resource in Self.resources {
            var former = tracks.removeValue(forKey: resource) ?? [:]
            for (server, sample) in samples(resource) {
                var track = former.removeValue(forKey: server) ?? Track()
                track.samples.append(sample)
                tracks[resource, default: [:]][server] = track
            }
            guard seconds == 0, tracks[resource] != nil else { continue }
            endMinute(of: resource, pace: paces.median { $0 })
        }
        if seconds == 0 { paces = [] }
    }

    private mutating func endMinute(of resource: Metric, pace: Double?) {
        var kept = measurements.first { $0.resource == resource }
        var found: [CapacityMeasurement] = []
        for (server, var track) in (tracks[resource] ?? [:]).sorted(by: { $0.key < $1.key }) {
            // A server that joined late in this minute is measured at the end of the next one.
            guard track.samples.count >= 30 else { continue }
            if let new = Self.measure(&track, resource, known: kept?.limit) { found.append(new) }
            tracks[resource]?[server] = track
        }
        let isExpired = kept.map { $0.ageMinutes >= Self.ageMinutesMax } ?? true
        if !isExpired { kept?.ageMinutes += 1 }
        let run = higher.removeValue(forKey: resource) ?? []
        if let new = found.median(by: \.limit) {
            // A quieter minute is further from the limit, so its line is less exact.
            let isQuieter = kept.map { new.players < $0.players && new.usage < $0.usage } ?? false
            let isDisproved = new.players * Self.usageMax > new.usage * (kept?.limit ?? 0)
            let mayRise = !isQuieter || isDisproved || isExpired
            let isAtUsualPace = (pace ?? 0) > Self.paceShareMin * (keptPace[resource] ?? .infinity)
            if new.limit <= (kept?.limit ?? .infinity) {
                if !isQuieter || isExpired {
                    kept = new
                    keptPace[resource] = pace
                }
            } else if mayRise, isAtUsualPace {
                kept = new
                keptPace[resource] = pace
            } else if mayRise, run.count + 1 >= Self.raiseMinutes {
                kept = (run + [new]).min { $0.limit < $1.limit }
                keptPace[resource] = pace
            } else {
                higher[resource] = (run + [new]).suffix(Self.raiseMinutes - 1)
            }
        }
        measurements.removeAll { $0.resource == resource }
        if let kept { measurements.append(kept) }
    }

    /// Ends a server's minute. Returns nil if it shows nothing about the limit.
    private static func measure(_ track: inout Track, _ resource: Metric, known: Double?)
        -> CapacityMeasurement?
    {
        // Medians ignore the spikes of a takeover.
        guard let players = track.samples.median(by: \.players)?.players,
            let usage = track.samples.median(by: \.usage)?.usage
        else { return nil }
        let low = Sample(
            players: min(track.quietest.players, players), usage: min(track.quietest.usage, usage))
        track = Track(quietest: low, playersMax: max(track.playersMax, players))
        guard players >= riseMin.players, usage > 0 else { return nil }
        // A process keeps its memory after the players have left.
        let isRetained = resource == .memory && players < 0.9 * track.playersMax
        let hasSlope =
            players - low.players >= max(riseMin.players, players / 3)
            && usage - low.usage >= riseMin.usage && low.usage < usageMax && !isRetained
        // This charges the idle usage to the players, so below `usageMax` it is a lower bound.
        var limit = players * usageMax / usage
        if hasSlope {
            limit = players + (usageMax - usage) * (players - low.players) / (usage - low.usage)
        } else {
            guard resource == .cpu && usage >= busyCPU || limit > (known ?? .infinity) else {
                return nil
            }
        }
        return CapacityMeasurement(
            resource: resource, players: players, usage: usage,
            limit: min(max(limit.rounded(), 1), CapacityMeasurement.range.upperBound))
    }
}

extension Array {
    /// The lower one if there are two.
    fileprivate func median(by value: (Element) -> Double) -> Element? {
        isEmpty ? nil : sorted { value($0) < value($1) }[(count - 1) / 2]
    }
}
