internal import NIOCore

/// The tasks that ECS has reported, in any response.
///
/// The ECS API is eventually consistent: a list may lack a new task, and a response may be older
/// than the one before it. So a task counts as running until ECS reports its end, or has not
/// reported it at all for `lagMax`.
struct ECSKnownTasks: Sendable {
    private var entries: [String: (task: ECSTask, reportedAt: NIODeadline)] = [:]
    /// The preferred placements of running launches, so that concurrent ones spread too.
    private var reserved: [InstanceID: ECSPlacement] = [:]

    /// The longest wait that the documentation of RunTask advises.
    static let lagMax = TimeAmount.minutes(5)

    var running: [ECSTask] {
        entries.values.map(\.task).filter { !$0.hasEnded }.sorted {
            ($0.instance, $0.arn) < ($1.instance, $1.arn)
        }
    }

    func hasEnded(_ arn: String) -> Bool { entries[arn]?.task.hasEnded ?? false }

    mutating func record(_ tasks: [ECSTask], at now: NIODeadline) {
        for task in tasks where !hasEnded(task.arn) { entries[task.arn] = (task, now) }
        entries = entries.filter { now - $0.value.reportedAt < Self.lagMax }
    }

    /// Returns the placements to try for a server, and counts the first as used until `release`.
    mutating func reserve(_ instance: InstanceID, _ settings: ECSSettings) -> [ECSPlacement] {
        var others = reserved
        for task in running { others[task.instance] = task.placement }
        others[instance] = nil
        let candidates = ECSPlacement.candidates(beside: Array(others.values), settings)
        reserved[instance] = candidates.first
        return candidates
    }

    mutating func release(_ instance: InstanceID) { reserved[instance] = nil }
}
