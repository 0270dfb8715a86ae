internal import Core
package import Gossip
package import Monitoring
package import StoreReplication

/// Finds the replicas that keep the store from committing.
package struct StoreCauses {
    let snapshot: ClusterSnapshot
    /// Nil without a state directory.
    let status: StoreStatus?
    let hasDatabase: Bool

    package init(snapshot: ClusterSnapshot, status: StoreStatus?, hasDatabase: Bool = false) {
        self.snapshot = snapshot
        self.status = status
        self.hasDatabase = hasDatabase
    }

    private static let recovery =
        "Add a node with a state-dir or, if these disks have lost their data, run `hokmd recover --lost NODES`."
    private static let forgetting =
        "Start these nodes or, if they are gone for good, run `hokmd forget NODES`."

    /// A commit needs every listed replica, so each node detects this, also without a primary.
    package var ofCluster: AlarmCause? {
        absent.isEmpty ? nil : cause(absent, "out of reach")
    }

    /// Only the primary detects this.
    package var ofNode: AlarmCause? {
        guard let status, status.stalledFor >= StoreMeter.slowWriteMin else {
            return nil
        }
        let awaited = status.awaited.filter { !absent.contains($0) }
        guard !awaited.isEmpty || absent.isEmpty else { return nil }
        let away = awaited.filter { snapshot[$0]?.status.isPresent != true }
        var cause =
            if hasDatabase {
                AlarmCause.advising(
                    .resultsWaiting,
                    "The store on \(snapshot.own.name) cannot commit to PostgreSQL.",
                    todo: "The other alarms name the cause.")
            } else if awaited.isEmpty {
                cause(snapshot.replicas, "too few working disks with its data", todo: Self.recovery)
            } else if away.isEmpty {
                cause(awaited, "slow or failing disk, or no link")
            } else {
                cause(away, "may have newer data", todo: Self.forgetting)
            }
        cause.age = status.stalledFor
        return cause
    }

    private var absent: [NodeID] { snapshot.absentReplicas }

    private func cause(_ replicas: [NodeID], _ reason: String, todo: String? = nil)
        -> AlarmCause
    {
        let names = replicas.map(snapshot.name).sorted().joined(separator: ", ")
        return .advising(.resultsWaiting, "The store waits for \(names): \(reason).", todo: todo)
    }
}
