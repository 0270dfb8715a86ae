import JSON
import Policy

/// The output of `hokmd cost`, from the answers of `/v1/costs` and `/v1/policies`.
struct CostScreen {
    let costs: JSONValue
    let comparison: JSONValue
    let style: TerminalStyle

    var lines: [String] {
        let parts = [
            summary.map(TerminalStyle.clean), days, policies, verdict.map(TerminalStyle.clean),
        ]
        return Array(parts.filter { !$0.isEmpty }.joined(separator: [""]))
    }

    private var summary: [String] {
        guard costs["today"]?.double != nil else {
            return ["The policy has no prices: add `cost` to the policy file."]
        }
        let rows = [
            (
                "today    ",
                amounts(["today": "so far", "forecast": "by midnight UTC", "budget": "budget"])
            ),
            ("7 days   ", amounts(["week": "spent", "week_before": "the week before"])),
            (
                "per 1000 ",
                amounts([
                    "per_1000_player_hours": "for player-hours", "per_1000_matches": "for matches",
                ])
            ),
            (
                "revenue  ",
                amounts([
                    "revenue_week": "in 7 days", "revenue_per_1000_matches": "per 1000 matches",
                ])
            ),
            (
                "fixed    ",
                amounts(["fixed_per_day": "a day on top, for balancers and scalers"])
                    ?? "balancers and scalers are not included: set cost.fixedPerHour"
            ),
        ]
        return rows.compactMap { label, text in text.map { "\(label) \($0)" } }
    }

    /// The known amounts among these fields, each with its label; nil if none is known.
    private func amounts(_ labels: KeyValuePairs<String, String>) -> String? {
        let known = labels.compactMap { key, label in money(costs[key]).map { "\($0) \(label)" } }
        return known.isEmpty ? nil : known.joined(separator: ", ")
    }

    private var days: [String] {
        var table = TextTable(
            [.init("DAY")] + ["COST", "PLAYER-HOURS", "MATCHES"].map { .init($0, number: true) })
        for day in costs["days"]?.array ?? [] {
            let texts = [
                day["day"]?.string, money(day["cost"]), whole(day["player_hours"]),
                whole(day["matches_completed"]),
            ]
            table.rows.append(texts.map { .init($0 ?? "-") })
        }
        return table.rows.isEmpty ? [] : table.lines(style)
    }

    private var policies: [String] {
        let counts: KeyValuePairs = [
            "short_minutes": "MINUTES SHORT", "players_waited": "WAITED", "scalings": "SCALINGS",
            "wanted_now": "SERVERS NOW",
        ]
        let titles = ["7 DAYS"] + counts.map(\.value)
        var table = TextTable(
            [.init("POLICY")] + titles.map { .init($0, number: true) } + [.init("")])
        for policy in comparison["policies"]?.array ?? [] {
            var texts = [policy["name"]?.string, money(policy["cost"])]
            texts += counts.map { whole(policy[$0.key]) }
            texts.append(policy["in_force"] == true ? "in force" : "")
            table.rows.append(texts.map { .init($0 ?? "-") })
        }
        return table.rows.isEmpty ? [] : table.lines(style)
    }

    private var verdict: [String] {
        if let begin = comparison["begins_at"]?.string {
            return ["The comparison needs nine days of history: it begins on \(begin.prefix(10))."]
        }
        guard comparison["computed_at"]?.string != nil else {
            return ["The scaler has not compared the policies yet."]
        }
        var lines: [String] = []
        if let spent = money(comparison["spent"]), let deviation = comparison["deviation"]?.double {
            let percent = fixed(abs(deviation) * 100, 1)
            lines.append("Really spent: \(spent). The backtest differs from that by \(percent) %.")
        }
        let suggestion = comparison["suggestion"]?.string.map {
            "Cheaper, and not short more often: hokmd policy switch \($0)"
        }
        return lines + [suggestion ?? "The scaler suggests no other policy."]
    }

    private func money(_ value: JSONValue?) -> String? {
        value?.double.map { fixed($0, 2) + (costs["currency"]?.string.map { " \($0)" } ?? "") }
    }

    private func whole(_ value: JSONValue?) -> String? { value?.double.map { fixed($0, 0) } }
}
