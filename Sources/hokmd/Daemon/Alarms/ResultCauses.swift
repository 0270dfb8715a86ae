import Admin
import Delivery
import Game

/// Finds the problems of this node with storing results and with posting events to the site.
struct ResultCauses {
    let name: String
    /// Nil without a state directory.
    let ledger: LedgerTotals?
    /// The longest time for which a room of this node has waited for the ledgers.
    let waitedFor: Milliseconds
    var now = ContinuousClock.now

    /// Servers wait this long for a ledger.
    private static let slowTurnMin = Duration.seconds(1)

    static let withoutSender = AlarmTracker.Cause.advising(
        .webhookWithoutSender, "A webhook-url is set, but on none of the keepers that run.")

    var all: [AlarmTracker.Cause] {
        var causes = ledger.map(causes(of:)) ?? []
        if waitedFor > 0 {
            causes.append(
                cause(
                    .resultsWaiting,
                    "Players on \(name) have waited \(Quantities.time(seconds: Int(waitedFor / 1_000))) "
                        + "for disks to store a result or an order.", age: .milliseconds(waitedFor))
            )
        }
        return causes
    }

    private func causes(of ledger: LedgerTotals) -> [AlarmTracker.Cause] {
        let results = "The results in \(ledger.folder) on \(name)"
        var causes: [AlarmTracker.Cause] = []
        if ledger.isSender, let backlog = ledger.backlog {
            causes.append(
                cause(
                    .webhookFailing,
                    "The site lacks \(Quantities.counted(backlog.count, "event")), the oldest for "
                        + Quantities.time(seconds: backlog.ageSeconds)
                        + (ledger.lastDeliveryFailure.map { ": \($0)." } ?? "."),
                    todo: ledger.pausedSeconds != nil
                        ? "The site has asked for a pause, which `hokmd webhooks resend` ends."
                        : backlog.isRetried
                            ? nil : "It is no longer retried: run `hokmd webhooks resend`.",
                    age: .seconds(backlog.ageSeconds)))
        }
        if let reason = ledger.secretProblem {
            causes.append(
                cause(.webhookSecretRefused, "The last valid secrets stay in use: \(reason)."))
        }
        if let reason = ledger.failure {
            causes.append(
                cause(
                    .storeNotWritable, "\(results) cannot be written: \(reason).",
                    todo: "Remove the cause. The node then continues by itself."))
        }
        if let reason = ledger.discarded, let time = ledger.discardedAt,
            now - time < StorageCauses.discardShownFor
        {
            causes.append(
                cause(
                    .storeDiscarded, "\(results) may be incomplete: \(reason).",
                    todo:
                        "Check the disk, and compare with the site. Only results that no other node has are lost."
                ))
        }
        if let time = ledger.busySince.map({ now - $0 }), time > Self.slowTurnMin {
            causes.append(
                cause(.diskSlow, "\(results) take \(Int(time / .milliseconds(1))) ms for a write."))
        }
        if ledger.isFull {
            causes.append(
                cause(
                    .resultsTooLarge,
                    "\(results) fill results-size and wait for the webhook, so orders are refused.")
            )
        } else if ledger.isTooLarge {
            causes.append(
                cause(
                    .resultsTooLarge,
                    "\(results) take \(Quantities.bytes(ledger.bytes)), more than results-size, "
                        + "and none of them may be deleted yet."))
        }
        return causes
    }

    private func cause(
        _ kind: AlarmKind, _ summary: String, todo: String? = nil, age: Duration? = nil
    ) -> AlarmTracker.Cause {
        var cause = AlarmTracker.Cause.advising(kind, summary, todo: todo, about: [name])
        cause.age = age
        return cause
    }
}
