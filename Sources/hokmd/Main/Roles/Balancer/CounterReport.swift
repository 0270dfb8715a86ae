import Gateway
import Logging
import Synchronization

/// Logs what the player port has refused since the last report, so that operators learn of
/// refusals.
final class CounterReport: Sendable {
    private let listener: PlayerListener
    private let logger: Logger
    private let reported = Mutex<[GatewayCounters.Event: UInt64]>([:])

    init(listener: PlayerListener, log: Logger) {
        self.listener = listener
        logger = log
    }

    /// Writes one line with the new refusals, or none if there were none.
    func log() {
        let refusals = reported.withLock { reported in
            var refusals: Logger.Metadata = [:]
            for event in GatewayCounters.Event.allCases
            where event.kind == .refusal || event == .lossNotices {
                let total = listener.total(event)
                let since = total - (reported[event] ?? 0)
                reported[event] = total
                if since > 0 { refusals[event.name] = "\(since)" }
            }
            return refusals
        }
        if !refusals.isEmpty { logger.notice("refused", metadata: refusals) }
    }
}
