import Gossip
import Link
import Logging
import Monitoring
import Platform
import Policy
import Scaler
import ServiceLifecycle

/// Tells the operator of an edited policy file on a node without a scaler, where an edit has no effect.
///
/// The file counts as edited if it is newer than the cluster's policy, and differs from that and from the
/// shipped one. So a restart keeps the alarm, and the next edit on a scaler ends it.
struct UnusedPolicyWatch: Service {
    let settings: Settings
    let gossip: GossipService
    let reports: ReportStore
    let alarms: AlarmBoard
    let log: Logger

    /// A scaler may share the file, or get the same one next. It has this many seconds to announce it.
    private static let graceSeconds = 10

    func run() async throws {
        guard let path = settings.policy?.text else { return try await gracefulShutdown() }
        await cancelWhenGracefulShutdown { await watch(path) }
    }

    private func watch(_ path: String) async {
        var stamp: FileStamp?
        var policy: ScalingPolicy?
        // Until a scaler reports, only an edit after this node's start counts.
        var cluster = PolicyStamp(time: SystemClock.milliseconds, digest: 0)
        var secondsUnused = 0
        for await _ in gossip.seconds() {
            if exchange(&stamp, with: FileStamp(path)) != stamp {
                policy = try? PolicyFile.read(path)
            }
            let scalers = gossip.snapshot.participants.filter { $0.metadata.scalerRank != nil }
                .compactMap { reports.status(of: $0.id) }
            // Scalers with the shipped policy announce no stamp.
            if !scalers.isEmpty {
                cluster =
                    scalers.compactMap(\.figures?.policy).max() ?? PolicyStamp(time: 0, digest: 0)
            }
            let isKnown = policy.map { $0.digest == cluster.digest || DefaultPolicy.isShipped($0) }
            // If a scaler shares the file and refuses it, that scaler's alarm has the better advice.
            let isRefused = scalers.flatMap(\.alarms).contains {
                $0.name == AlarmKind.policyRefused.rawValue
            }
            let isNewer = (stamp?.milliseconds ?? 0) > cluster.time
            secondsUnused = isNewer && isKnown != true && !isRefused ? secondsUnused + 1 : 0
            let deciding = scalers.compactMap(\.scaler?.policy?.node).first
            let reason = secondsUnused < Self.graceSeconds ? nil : reason(path, deciding: deciding)
            alarms.post(.policyRefused, reason)
            if let reason, secondsUnused == Self.graceSeconds {
                log.warning("policy edit has no effect", metadata: ["reason": "\(reason)"])
            }
        }
    }

    private func reason(_ path: String, deciding: String?) -> String {
        "The edit of \(path) has no effect, because \(settings.nodeName) runs no scaler. "
            + "The policy file of \(deciding ?? "a scaler") decides."
    }
}
