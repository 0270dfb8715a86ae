import Admin
import Link
import Platform
import Synchronization

extension LocalNode {
    /// Answers a query about the past that this node keeps in memory.
    func answer(_ query: NodeQuery) -> NodeAnswer {
        let history = history.withLock { $0 }
        let startedAt = Int((.nanoseconds(SystemClock.nanoseconds) - uptime) / .seconds(1))
        let range = query.parameters["range"] ?? "24h"
        switch query.topic {
        case .history where range == "live":
            return .json(history.live.json(source: name, startedAt: startedAt))
        case .nodeHistory:
            return history.own.json(range: range, source: name, startedAt: startedAt)
                .map(NodeAnswer.json)
                ?? .refused(.invalid, "the range of a node's history must be live or 24h")
        case .history, .events, .costs, .policies, .scaling, .switchPolicy, .rollout,
            .changeRollout, .audit, .matches, .webhooks, .testWebhook, .resendWebhook,
            .giveUpWebhook, .runningMatches, .revoke, .revocations, .revoked, .erase, .revenue,
            .challenge, .policyEdition, .backup,
            .recoverDatabase, .formerRooms:
            return .refused(.unavailable, "only a scaler has this information")
        }
    }
}
