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
/// The file counts as edited if it differs from the cluster's policy and from the shipped one. The next edit on a
/// scaler outdates it, and ends the alarm until this node restarts.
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
        // Nil until a scaler reports. Scalers with the shipped policy announce no stamp, and count as 0.
        var cluster: UInt64?
        var isOutdated = false
        var secondsUnused = 0
        for await _ in gossip.seconds() {
            if exchange(&stamp, with: FileStamp(path)) != stamp {
                let former = exchange(&policy, with: try? PolicyFile.read(path))
                if former?.digest != policy?.digest { isOutdated = false }
            }
            let scalers = gossip.snapshot.participants.filter { $0.metadata.scalerRank != nil }
                .compactMap { reports.status(of: $0.id) }
            if !scalers.isEmpty {
                let newest = scalers.compactMap(\.metrics?.policy).max()?.digest ?? 0
                if (exchange(&cluster, with: newest) ?? newest) != newest { isOutdated = true }
            }
            let isKnown = policy.map { $0.digest == cluster || DefaultPolicy.isShipped($0) }
            // If a scaler shares the file and refuses it, that scaler's alarm has the better advice.
            let isRefused = scalers.flatMap(\.alarms).contains {
                $0.name == AlarmKind.policyRefused.rawValue
            }
            let differs = stamp != nil && cluster != nil && isKnown != true
            secondsUnused = differs && !isOutdated && !isRefused ? secondsUnused + 1 : 0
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
