internal import Core
internal import JSON
internal import Link

/// The answer to `/v1/events`.
struct EventsAnswer {
    let snapshot: RecordsSnapshot

    private static let hours = ["live": 1, "24h": 24, "7d": 7 * 24, "35d": 35 * 24]
    /// An answer has at most 256 KiB, including its other fields.
    private static let eventsBytesMax = 250 << 10

    func answer(_ parameters: [String: String]) -> NodeAnswer {
        guard let hours = Self.hours[parameters["range"] ?? "24h"] else {
            return .refused(.invalid, "range must be live, 24h, 7d or 35d")
        }
        let kind = parameters["kind"].flatMap(TimelineEvent.Kind.init)
        guard kind != nil || parameters["kind"] == nil else {
            return .refused(.invalid, "kind must be scaling, failure, deploy or operator")
        }
        let start = snapshot.now - .seconds(hours * 3_600)
        let entries = TimelineFolding.entries(
            of: snapshot.records.timeline.select {
                $0.at >= start && (kind == nil || $0.kind == kind)
            })
        let events = Self.fitting(entries)
        return .object([
            "source": .string(snapshot.source), "omitted": .count(entries.count - events.count),
            "events": .array(events),
        ])
    }

    /// The newest entries that fit into an answer. Scalings get the space that the others leave.
    private static func fitting(_ entries: [TimelineFolding.Entry]) -> [JSONValue] {
        var kept = [JSONValue?](repeating: nil, count: entries.count)
        var space = eventsBytesMax
        for isScaling in [false, true] {
            for index in entries.indices where (entries[index].first.kind == .scaling) == isScaling
            {
                let json = TimelineFolding.json(of: entries[index])
                space -= json.bytes.count + 1
                guard space >= 0 else { break }
                kept[index] = json
            }
        }
        return kept.compactMap { $0 }
    }
}
