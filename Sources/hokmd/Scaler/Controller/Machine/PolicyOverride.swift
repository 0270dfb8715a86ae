package import Core
internal import JSON
internal import Policy

/// A policy that an operator selected in place of the one that the file selects.
package struct PolicyOverride: Equatable, Sendable {
    package var policy: String
    /// The policy that the file selected. If it selects another one, it was edited, possibly while
    /// no scaler ran.
    package var replaces: String
    package var since: Moment
    package var until: Moment?
    package var by: String?
    /// Starts when this scaler learns of the override. It is not shared or saved.
    var clock = SteadyClock()

    func hasExpired(at now: Moment) -> Bool {
        until.map { now - clock.ahead >= $0 } ?? false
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
