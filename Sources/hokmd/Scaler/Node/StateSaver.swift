import Policy

/// Decides which of the scaler's states are written to disk, and tracks the running write.
struct StateSaver {
    private(set) var isSaving = false
    /// Why the last write failed; nil if it succeeded.
    private(set) var failure: String?
    private var last: (state: ScalerState, at: Moment)?

    /// The interval between two writes while no instance changes. Losing this time is harmless.
    private static let interval = Duration.seconds(10)

    /// - Returns: whether the caller must write the state and then call `finish`.
    mutating func begin(_ state: ScalerState, at now: Moment) -> Bool {
        if let last, last.state.instances == state.instances, last.state.serial == state.serial,
            last.state.versions == state.versions, last.state.override == state.override,
            last.state.rollouts == state.rollouts, last.at <= now, now - last.at < Self.interval
        {
            return false
        }
        last = (state, now)
        isSaving = true
        return true
    }

    mutating func finish(failure: String?) {
        isSaving = false
        self.failure = failure
    }
}
