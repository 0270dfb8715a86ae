internal import Core

/// The versions that launched servers ran. The first version ever seen is trusted, because there
/// is none to go back to.
struct VersionHistory: Equatable, Sendable {
    /// In the order in which they were first seen.
    var records: [VersionRecord] = []

    var lastTrusted: String? { records.last { $0.standing == .trusted }?.version }

    func has(_ version: String?, _ standing: VersionRecord.Standing) -> Bool {
        records.contains { $0.standing == standing && $0.version == version }
    }

    /// The versions that were given up within `ScalerLimits.rollBackFor`.
    func recentRollBacks(at now: Moment) -> [VersionRecord] {
        records.filter { $0.standing == .bad && now - $0.since < ScalerLimits.rollBackFor }
    }

    /// Counts an instance that became ready, or failed to.
    ///
    /// - Parameter running: the instances whose versions must stay if the history is full.
    mutating func countStart(
        of instance: Instance, isReady: Bool, among running: [Instance], at now: Moment
    ) {
        guard let version = instance.version, !version.isEmpty else { return }
        let index = records.firstIndex { $0.version == version } ?? add(version, running, at: now)
        guard isReady else {
            records[index].failures += 1
            return
        }
        records[index].successes += 1
        if records[index].readySince == nil { records[index].readySince = now }
    }

    /// Starts anew after a rollout, which has compared the versions itself.
    mutating func restart(trusting versions: [String], keepsBad: Bool, at now: Moment) {
        records.removeAll { !keepsBad || $0.standing != .bad }
        for version in versions where !records.contains(where: { $0.version == version }) {
            records.append(VersionRecord(version: version, standing: .trusted, since: now))
        }
        records = records.suffix(ScalerLimits.versionsMax)
    }

    /// - Returns: the index of the new record.
    private mutating func add(_ version: String, _ running: [Instance], at now: Moment) -> Int {
        if records.count == ScalerLimits.versionsMax {
            let needed = Set(running.map(\.version) + [lastTrusted])
            records.remove(at: records.firstIndex { !needed.contains($0.version) } ?? 0)
        }
        records.append(
            VersionRecord(
                version: version, standing: records.isEmpty ? .trusted : .watched, since: now))
        return records.count - 1
    }

    mutating func mapTimes(_ map: (Moment) -> Moment) {
        for index in records.indices { records[index].mapTimes(map) }
    }
}
