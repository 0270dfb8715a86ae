internal import JSON
package import Policy

/// A policy that an operator selected in place of the one that the file selects.
package struct PolicyOverride: Equatable, Sendable {
    package var policy: String
    /// The policy that the file selected. If it selects another one, it was edited, possibly while
    /// no scaler ran.
    package var replaces: String
    package var since: Moment
    package var until: Moment?
    package var by: String?
    /// Postpones `until` after this scaler's clock has jumped ahead. It is not shared or saved.
    var heldUntil: Moment?

    func hasExpired(at now: Moment) -> Bool {
        until.map { now >= max($0, heldUntil ?? $0) } ?? false
    }
}

extension PolicyOverride {
    var json: JSONValue {
        [
            "policy": .string(policy), "replaces": .string(replaces),
            "since": .int(since.milliseconds),
            "until": until.map { .int($0.milliseconds) } ?? .null, "by": .text(by),
        ]
    }

    init?(json: JSONValue) {
        guard let policy = json["policy"]?.string, let replaces = json["replaces"]?.string,
            let since = Moment(json: json["since"])
        else { return nil }
        self.init(
            policy: policy, replaces: replaces, since: since, until: Moment(json: json["until"]),
            by: json["by"]?.string)
    }
}
