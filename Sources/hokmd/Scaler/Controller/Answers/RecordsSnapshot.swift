internal import Core
internal import JSON
internal import Link

/// A copy of a scaler's records, from which a query is answered outside of the scaler's event loop.
struct RecordsSnapshot: Sendable {
    /// The name of this node.
    var source: String
    var records: ClusterRecords
    var comparisons: ComparisonSchedule
    var machine: ScalerMachine

    var now: Moment { machine.now }

    func answer(_ query: NodeQuery) -> NodeAnswer {
        var snapshot = self
        _ = snapshot.records.finish(at: now)
        return switch query.topic {
        case .history: HistoryAnswer(snapshot: snapshot).answer(query.parameters)
        case .events: EventsAnswer(snapshot: snapshot).answer(query.parameters)
        case .costs: CostsAnswer(snapshot: snapshot).answer(query.parameters)
        case .policies: .json(PoliciesAnswer(snapshot: snapshot).report.encodedJSON)
        case .scaling, .switchPolicy, .nodeHistory, .rollout, .changeRollout, .audit, .matches,
            .webhooks, .testWebhook, .resendWebhook, .giveUpWebhook, .runningMatches, .revoke,
            .revocations, .revoked, .erase, .revenue, .challenge, .policyEdition, .backup,
            .recoverDatabase, .formerRooms, .rooms:
            .refused(.unsupported, "the scaler's records do not answer this query")
        }
    }
}

/// A number as the scaler's answers show it. The default is for amounts of money.
func rounded(_ value: Double?, digits: Int = 6) -> Double? {
    JSONValue.figure(value, digits: digits).double
}
