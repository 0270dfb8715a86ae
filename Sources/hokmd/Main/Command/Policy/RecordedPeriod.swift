import Backtest
import Core
import NodeAdmin
import Scaler

/// The part of a scaler's history that `hokmd policy backtest` replays.
struct RecordedPeriod {
    let history: DemandHistory
    /// Begins before `from` if the history does, so that the forecast is trained.
    let trace: Trace
    let from: Moment

    var spent: Double { history.spent(from: from, to: trace.end) }

    /// - Parameter warmUp: the time at the start of the history that does not count.
    init(_ history: DemandHistory, from: Moment?, to: Moment?, warmUp: Duration) throws(Failure) {
        guard let whole = history.trace(before: .now + .seconds(60)) else {
            throw Failure(.failed, "the scaler has recorded fewer than two minutes")
        }
        let start = max(from ?? whole.start, whole.start + warmUp)
        guard let trace = history.trace(before: min(to ?? whole.end, whole.end) + .seconds(60)),
            trace.end > start
        else {
            throw Failure(
                .failed,
                "nothing was recorded in that time; the history goes from \(whole.start.text) to "
                    + whole.end.text)
        }
        self.history = history
        self.trace = trace
        self.from = Moment(seconds: start.seconds / 60 * 60)
    }

    /// Requests the history of a running scaler through any node, newest minutes first.
    static func fetch(with client: AdminClient, pagesMax: Int = .max) throws(Failure)
        -> DemandHistory
    {
        var history = DemandHistory()
        var call = GetHistory()
        call.range = .fiveWeeks
        call.minutes = "1"
        for _ in 0..<pagesMax {
            guard let end = history.prepend(page: try client.send(call).value) else { break }
            call.before = end
        }
        return history
    }
}
