/// The kinds of faults that the simulator injects. Each run uses only a random selection, because
/// with all kinds at once, some would hide the bugs that others reveal (swarm testing: Groce et
/// al., 2012).
package enum FaultKind: String, CaseIterable, Sendable {
    // Network conditions that last for the whole run.
    case loss, delay, duplication, reordering, corruption, replay, streamReset
    // Network faults that occur at single moments.
    case oneWayCut, split, isolation, deafness, pairCut, linkBreak
    // Faults of nodes.
    case sendErrors, crash, machineCrash, diskLoss, move, pause, stall
    case clockJump, clockDrift, wallClockBack
    case brokenDisk, slowDisk
    // Actions of operators at inconvenient moments.
    case join, drain, leave, keyChange, announcement
    /// New servers crash together right after they joined, and never return.
    case quickCrash
    /// All nodes stop at the same moment. Servers that a scaler launched are gone; the others start
    /// again.
    case powerCut
    /// A node restarts with a state directory from a backup.
    case restoredState
    /// The disks of all nodes take seconds for a write.
    case slowDisks
    /// All nodes are told to stop within a moment. Those that no scaler launched start again.
    case plannedStop
    /// One node is told to stop, and starts again later.
    case stop

    /// These kinds were added later. They are drawn from a separate random stream, so that older
    /// seeds still produce the same plan otherwise.
    static let drawnAside: [FaultKind] = [
        .quickCrash, .powerCut, .restoredState, .slowDisks, .plannedStop, .stop,
    ]

    /// Whether this is a lasting condition of the network, not an action at a single moment.
    package var isCondition: Bool {
        switch self {
        case .loss, .delay, .duplication, .reordering, .corruption, .replay, .streamReset: true
        default: false
        }
    }
}
