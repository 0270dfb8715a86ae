/// Estimates the next hours as a repetition of the same hours a week ago, scaled by the recent
/// number of players. While there are no such records, it repeats the day before.
struct SeasonalEstimate {
    private let history: DemandHistory
    /// How many minutes earlier the repeated hours are.
    private let lag: Int64
    private let scale: Double

    /// A few players at night, or an outage a week ago, must not multiply the estimate.
    private static let scales = 0.25...4.0

    /// Returns nil unless half of the repeated minutes were recorded.
    ///
    /// - Parameters:
    ///   - behind: how many minutes before `now` give the scale.
    ///   - ahead: how many minutes are to be estimated.
    init?(_ history: DemandHistory, now: Int64, behind: Int64, ahead: Int64) {
        let lag = [DemandHistory.minutesPerWeek, DemandHistory.minutesPerDay].first {
            history.slice(from: now - $0, count: ahead).count * 2 >= ahead
        }
        guard let lag else { return nil }
        self.history = history
        self.lag = lag
        guard let recent = history.slice(from: now - behind, count: behind).meanPlayers,
            let earlier = history.slice(from: now - behind - lag, count: behind).meanPlayers,
            earlier > 0
        else {
            scale = 1
            return
        }
        scale = min(max(recent / earlier, Self.scales.lowerBound), Self.scales.upperBound)
    }

    func players(from first: Int64, count: Int64) -> Double? {
        history.slice(from: first - lag, count: count).meanPlayers.map { $0 * scale }
    }

    func costPerMinute(from first: Int64, count: Int64) -> Double? {
        let minutes = history.slice(from: first - lag, count: count)
        return minutes.cost > 0 ? minutes.cost / Double(minutes.count) * scale : nil
    }
}
