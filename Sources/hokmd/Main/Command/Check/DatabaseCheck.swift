import StoreMessages
import StorePostgres
import StoreRuntime

/// Connects to the database of `store-url-file`, times a commit, and tests whether the node would accept its data.
struct DatabaseCheck {
    let settings: Settings

    private static let subject = "database"

    var findings: [CheckFinding] {
        guard settings.site.storeURLFile != nil else { return [] }
        let url: PostgresURL?
        do { url = try settings.storeURL() } catch { return [finding(.error, error.reason)] }
        guard let url, let folder = settings.stateDirectory?.text else {
            return [finding(.ok, "not needed: this node has no state-dir, or is a launched server")]
        }
        // A running node's watermark would overtake a state that was read before it.
        let stored = StoredState(folder: folder)
        let expectation = stored.view.map {
            DatabaseExpectation(in: $0, watermark: stored.watermark)
        }
        let trial: PostgresTrial
        do { trial = try PostgresTrial(url) } catch {
            return [finding(.error, "PostgreSQL at \(url): \(error.reason)")]
        }
        let milliseconds = (trial.commitTime / .microseconds(100)).rounded() / 10
        var findings = [
            finding(
                .ok,
                "PostgreSQL \(trial.version) at \(trial.address), \(trial.hasTLS ? "with" : "without") TLS, "
                    + "\(trial.hasSynchronousStandby ? "with" : "without") a synchronous standby; "
                    + "a commit takes \(milliseconds) ms")
        ]
        if !trial.syncs {
            findings.append(finding(.warning, "fsync is off, so a power cut there loses results"))
        }
        // A stopped node has an old view.
        guard let objection = expectation?.objection(to: trial.state), objection != .superseded
        else { return findings }
        let isUnmoved = stored.hasStoreFile && [.empty, .rolledBack].contains(objection)
        let text =
            isUnmoved
            ? "it lacks the data of store.db; \(DatabaseStart.notMoved)"
            : "\(objection.rawValue). \(objection.remedy)"
        return findings + [finding(.error, text)]
    }

    private func finding(_ outcome: CheckFinding.Outcome, _ text: String) -> CheckFinding {
        CheckFinding(Self.subject, outcome, text)
    }
}
