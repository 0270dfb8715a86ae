internal import Core
package import JSON
internal import Text

/// A change of the number of servers, with its evidence and its result.
package struct ScalingChange: Equatable, Sendable {
    package enum State: String, Sendable {
        case starting, ready, failed, draining, gone
        /// A later decision reversed the change before it was complete.
        case superseded
    }

    /// Numbers of launched servers.
    package var from: Int
    package var to: Int
    /// The number of servers that the scaler did not launch.
    package var others = 0
    package var rule: String?
    package var metrics: [JSONValue.Member] = []
    package var state: State
    /// The time from the decision to its final state; nil until then.
    package var seconds: Double?
    package var roomsMoved: Int?
    package var failure: String?

    var isUnderWay: Bool { state == .starting || state == .draining }

    /// `11 → 12 servers: ready after 41 s`. The numbers include all servers, as the charts do.
    var sentence: String {
        let after = seconds.map { " after \(fixed($0, $0 < 10 ? 1 : 0)) s" } ?? ""
        let result =
            switch state {
            case .starting, .draining: state.rawValue
            case .ready: "ready\(after)"
            case .gone:
                (roomsMoved.map { "\(Quantities.counted($0, "room")) moved, " } ?? "")
                    + "gone\(after)"
            case .failed: "failed\(after)"
            case .superseded: "superseded by a later decision"
            }
        return "\(from + others) → \(Quantities.counted(to + others, "server")): \(result)"
    }
}

extension ScalingChange {
    var json: JSONValue {
        let json: JSONValue = [
            "from": .count(from), "to": .count(to), "others": .count(others), "rule": .text(rule),
            "figures": .object(metrics), "state": .string(state.rawValue),
            "seconds": .rounded(seconds, digits: 3), "rooms_moved": .count(roomsMoved),
            "failure": .text(failure),
        ]
        return json.withoutNulls
    }

    init?(json: JSONValue) {
        func count(_ key: String) -> Int? {
            json[key]?.int.flatMap { (0...1 << 40).contains($0) ? $0 : nil }
        }
        guard let from = count("from"), let to = count("to"),
            let state = json["state"]?.string.flatMap(State.init)
        else { return nil }
        self.init(
            from: from, to: to, others: count("others") ?? 0, rule: json["rule"]?.string,
            metrics: json["figures"]?.members?.filter { $0.value.double != nil } ?? [],
            state: state, seconds: json["seconds"]?.double, roomsMoved: count("rooms_moved"),
            failure: json["failure"]?.string)
    }
}
