import Gateway
import Link
import Logging
import Synchronization

/// Logs what the player port has refused since the last report, so that operators learn of
/// refusals.
final class CounterReport: Sendable {
    private let listener: PlayerListener
    private let logger: Logger
    private let reported = Mutex(Counts())

    init(listener: PlayerListener, log: Logger) {
        self.listener = listener
        logger = log
    }

    /// Writes one line with the new refusals, or none if there were none.
    func log() {
        let counts = listener.counts
        let new = counts - reported.withLock { exchange(&$0, with: counts) }
        var refusals: Logger.Metadata = [:]
        for counter in Counter.allCases where new[counter] > 0 {
            let name = counter == .lossNotices ? "loss_notices" : counter.row.refusalReason
            if let name { refusals[name] = "\(new[counter])" }
        }
        if !refusals.isEmpty { logger.notice("refused", metadata: refusals) }
    }
}
