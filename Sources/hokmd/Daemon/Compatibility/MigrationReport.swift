import Admin
internal import Core
import Gossip
import Logging
import Synchronization

/// Why a cluster stores its data as release 0.3.0 does, or what its migration waits for. It is the
/// field `migration` of the status.
struct MigrationReport: Codable, Equatable {
    enum State: String, Codable {
        case keepers, entering, leaving
    }

    var state: State
    /// The nodes that run 0.3.0, or have got `hokmd downgrade`.
    var heldBy: [String]
    /// Nil while a node that runs needs the keepers, and they are in use.
    var waitsFor: String?

    /// Returns nil if the cluster stays with the store, or has nothing to migrate.
    ///
    /// - Parameter obstacle: that of this node's server.
    init?(_ snapshot: ClusterSnapshot, obstacle: String? = nil) {
        guard let view = snapshot.view else { return nil }
        let holders = snapshot.members.filter {
            $0.metadata.needsKeepers && !snapshot.isOfOtherCluster($0)
                && ($0.status.isPresent || view.store == nil)
        }
        let hasDisk = snapshot.members.contains(where: \.canStoreRooms)
        guard view.store == nil ? hasDisk : view.isMigrating || !holders.isEmpty else { return nil }
        state = view.store == nil ? .keepers : view.usesStore ? .leaving : .entering
        heldBy = holders.map(\.name)
        guard state != .keepers || !holders.contains(where: \.status.isPresent) else { return }
        let absent = snapshot.missing.union(snapshot.absentReplicas).map(snapshot.name).sorted()
        waitsFor =
            if !snapshot.seesMajority {
                "a majority of the voters"
            } else if view.servers.isEmpty {
                "a running server of release \(Hokmd.version)"
            } else if !absent.isEmpty {
                "the return of \(absent.joined(separator: ", ")), or `hokmd forget`"
            } else if view.isMigrating {
                obstacle.map { "\(snapshot.own.name): \($0)" } ?? "the servers"
            } else if state == .keepers, !holders.isEmpty {
                "the return of \(heldBy.joined(separator: ", ")) within ten minutes, or `hokmd forget`"
            } else {
                "the next view"
            }
    }

    /// The line of `hokmd status`.
    var text: String {
        let format =
            switch state {
            case .keepers: "that of 0.3.0"
            case .entering: "migrating from that of 0.3.0"
            case .leaving: "migrating back to that of 0.3.0"
            }
        return format + (heldBy.isEmpty ? "" : ", for \(heldBy.joined(separator: " "))")
            + (waitsFor.map { "; the migration waits for \($0)" } ?? "")
    }

    var cause: AlarmTracker.Cause? {
        guard state != .keepers, let waitsFor else { return nil }
        let direction = state == .entering ? "from" : "back to"
        return .advising(
            .migrationSlow, "The migration \(direction) the format of 0.3.0 waits for \(waitsFor).")
    }

    /// Logs each change. A cluster that has always used the store logs nothing.
    static func logChanges(of gossip: GossipService, to log: Logger) {
        let logged = Mutex<Logger.Metadata>(["state": "store"])
        gossip.subscribe { update in
            let report = MigrationReport(update.snapshot)
            guard report != nil || update.snapshot.view?.usesStore == true else { return }
            var line: Logger.Metadata = ["state": .string(report?.state.rawValue ?? "store")]
            if let names = report?.heldBy, !names.isEmpty {
                line["held-by"] = .string(names.joined(separator: ","))
            }
            guard logged.withLock({ [line] in exchange(&$0, with: line) }) != line else { return }
            log.notice("storage format", metadata: line)
        }
    }
}
