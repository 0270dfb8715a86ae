import Core
import JSON
import Link
import Policy
import Scaler

extension ScalerService {
    /// So many changes fit into an answer even with the longest texts.
    private static let changesMax = 50

    /// Answers a query of the admin port of this node or of another one.
    func answer(_ query: NodeQuery) async -> NodeAnswer {
        switch query.topic {
        case .scaling: await scaling(query.parameters)
        case .switchPolicy: await switchPolicy(query.parameters)
        case .rollout: await rollout([:])
        case .changeRollout: await rollout(query.parameters)
        case .policyEdition: await policyEdition()
        case .history, .events, .costs, .policies, .nodeHistory, .audit, .matches, .webhooks,
            .testWebhook, .resendWebhook, .giveUpWebhook, .runningMatches, .revoke, .revocations,
            .revoked, .erase, .revenue, .challenge, .backup,
            .recoverDatabase, .formerRooms, .rooms:
            await answerFromRecords(query)
        }
    }

    private func scaling(_ parameters: [String: String]) async -> NodeAnswer {
        guard let status, let timeline = await timeline() else { return Self.notRunning }
        let now = Moment.now
        let before = parameters["before"].flatMap { Moment(text: $0) }
        guard before != nil || parameters["before"] == nil else {
            return .refused(.invalid, "before must be a time such as 2027-03-01T12:00:00Z")
        }
        guard [nil, "0", "1"].contains(parameters["changes"]) else {
            return .refused(.invalid, "changes must be 0 or 1")
        }
        guard let limit = Int(parameters["limit"] ?? "\(Self.changesMax)"),
            (1...Self.changesMax).contains(limit)
        else { return .refused(.invalid, "limit must be from 1 to \(Self.changesMax)") }
        var report = status.report(at: now, timeline: timeline)
        if before != nil || parameters["changes"] == "1" {
            let changes = timeline.select { event in
                event.change != nil && before.map { event.at < $0 } ?? true
            }
            report.decisions = changes.prefix(limit).compactMap { DecisionReport($0, at: now) }
            report.more = changes.count > limit
        }
        return .json(report.encodedJSON)
    }
}
