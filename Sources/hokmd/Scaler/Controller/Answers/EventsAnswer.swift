internal import Core
internal import JSON
internal import Monitoring

/// The answer to `/v1/events`.
struct EventsAnswer {
    let snapshot: RecordsSnapshot

    /// An answer has at most 256 KiB, including its other fields.
    private static let eventsBytesMax = 250 << 10

    func json(_ range: HistoryRange, of kind: TimelineEvent.Kind?) -> JSONValue {
        let start = snapshot.now - .seconds(range.hours * 3_600)
        let entries = TimelineFolding.entries(
            of: snapshot.records.timeline.select {
                $0.at >= start && (kind == nil || $0.kind == kind)
            })
        let events = Self.fitting(entries)
        return [
            "source": .string(snapshot.source), "omitted": .count(entries.count - events.count),
            "events": .array(events),
        ]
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
