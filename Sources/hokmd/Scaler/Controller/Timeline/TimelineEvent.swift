internal import Calls
package import Core
package import JSON
internal import Policy

/// An event in the cluster's past, as it is stored. `TimelineFolding` joins related ones for readers.
package struct TimelineEvent: Equatable, Sendable {
    package enum Kind: String, CaseIterable, CallValue, Sendable {
        case scaling, failure, deploy, `operator`
    }

    /// Equal on all scalers.
    var id: String
    package var at: Moment
    var kind: Kind
    /// A sentence; for a scaling, its reason.
    package var text: String
    var node: String?
    /// Events of one kind with the same group can be folded: the version of a deploy, or what
    /// happened to the nodes of a failure.
    var group: String?
    var by: String?
    /// Whether `by` is a name that no token proved.
    var isClaimed = false
    package var change: ScalingChange?

    static let failedNodes = "failed"
}

extension TimelineEvent {
    /// The line in `events.jsonl`.
    package var json: JSONValue {
        let json: JSONValue = [
            "id": .string(id), "at": .int(at.milliseconds), "kind": .string(kind.rawValue),
            "text": .string(text), "node": .text(node), "group": .text(group), "by": .text(by),
            "claimed": isClaimed ? true : .null, "change": change?.json ?? .null,
        ]
        return json.withoutNulls
    }

    package init?(json: JSONValue) {
        guard let id = json["id"]?.string, let at = Moment(json: json["at"]),
            (0..<Int64.max / 1_000_000).contains(at.milliseconds),
            let kind = json["kind"]?.string.flatMap(Kind.init), let text = json["text"]?.string
        else { return nil }
        self.init(
            id: id, at: at, kind: kind, text: text, node: json["node"]?.string,
            group: json["group"]?.string, by: json["by"]?.string,
            isClaimed: json["claimed"]?.bool ?? false,
            change: json["change"].flatMap(ScalingChange.init(json:)))
    }
}
