internal import JSON
internal import Policy

/// The answer to `/v1/policies`.
struct PoliciesAnswer {
    let snapshot: RecordsSnapshot

    private var policy: ScalingPolicy { snapshot.machine.policy }
    private var comparison: PolicyComparison? { snapshot.comparisons.latest }

    var json: JSONValue {
        let recorded = Int64(snapshot.records.history.demand.minutes.count)
        let missing = PolicyComparison.historyMin - recorded
        let suggestion = comparison?.suggestion(insteadOf: policy.active)
        return [
            "source": .string(snapshot.source), "computed_at": .time(comparison?.computedAt),
            "took_seconds": .figure(comparison?.took.inSeconds, digits: 1),
            "from": .time(comparison?.from), "to": .time(comparison?.to),
            "begins_at": .time(missing > 0 ? Moment(minute: snapshot.now.minute + missing) : nil),
            "currency": .text(policy.cost?.currency), "spent": priced(comparison?.spent),
            "deviation": .figure(comparison?.deviation(of: policy.active), digits: 4),
            "suggestion": .text(snapshot.comparisons.isOutdated ? nil : suggestion),
            "start": .time(comparison?.start),
            "step_seconds": .int(PolicyComparison.stepMinutes * 60),
            "policies": .array(policy.choices.map(row(of:))),
        ]
    }

    private func row(of name: String) -> JSONValue {
        let row = comparison?[name]
        return [
            "name": .string(name), "label": .string(ScalingPolicy.label(of: name)),
            "in_force": .bool(name == policy.active), "switchable": true,
            "wanted_now": .count(wantedNow(by: name)), "cost": priced(row?.week.cost),
            "short_minutes": .figure(row?.week.minutesShort, digits: 2),
            "short_minutes_28d": .figure(row?.monthShortMinutes, digits: 2),
            "players_waited": .count(row?.week.playersWaited),
            "least_free": .figure(row?.week.leastFree, digits: 3),
            "scalings": .count(row?.week.actions), "reversals": .count(row?.week.directionChanges),
            "seats": row.map { .array($0.seats.map { .figure($0) }) } ?? .null,
        ]
    }

    private func priced(_ amount: Double?) -> JSONValue {
        .money(policy.cost == nil ? nil : amount)
    }

    /// The number of all servers that a policy asks for at the present load, before its delays.
    private func wantedNow(by name: String) -> Int? {
        guard let choice = policy.choosing(name), let last = snapshot.machine.history.seconds.last
        else { return nil }
        var engine = snapshot.machine.engine
        engine.reload(choice)
        let outcome = engine.decide(metrics: last.metrics, at: snapshot.now).outcome
        let external = last.metrics.external
        let range = policy.limits.launched(beside: external.withinLimits)
        return min(max(outcome.wanted, outcome.urgent, range.lowerBound), range.upperBound)
            + external.count
    }
}
