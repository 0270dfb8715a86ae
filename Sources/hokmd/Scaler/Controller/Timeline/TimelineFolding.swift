internal import Core
internal import JSON

/// Joins the events of several nodes that belong to one deploy or one failure.
enum TimelineFolding {
    /// An event as `/v1/events` shows it.
    struct Entry {
        let first: TimelineEvent
        var until: Moment
        var nodes: Set<String>
    }

    /// The longest time between two nodes of one deploy, and of one failure.
    private static let deployGapMax = Duration.seconds(1_800)
    private static let failureGapMax = Duration.seconds(10)
    private static let namesMax = 6

    /// Both the events and the result are sorted newest first.
    static func entries(of events: [TimelineEvent]) -> [Entry] {
        var entries: [Entry] = []
        var latest: [[String]: Int] = [:]
        for event in events.reversed() {
            let nodes = Set(event.node.map { [$0] } ?? [])
            if let group = event.group {
                let key = [event.kind.rawValue, group]
                let gapMax = event.kind == .deploy ? deployGapMax : failureGapMax
                if let index = latest[key], event.at - entries[index].until <= gapMax {
                    entries[index].until = event.at
                    entries[index].nodes.formUnion(nodes)
                    continue
                }
                latest[key] = entries.count
            }
            entries.append(Entry(first: event, until: event.at, nodes: nodes))
        }
        return entries.reversed()
    }

    static func json(of entry: Entry) -> JSONValue {
        let event = entry.first
        let json: JSONValue = [
            "at": .time(event.at), "kind": .string(event.kind.rawValue),
            "text": .string(sentence(of: entry)),
            "node": .text(entry.nodes.count == 1 ? event.node : nil), "by": .text(event.by),
            "claimed": event.isClaimed ? true : .null,
            "from": .count(event.change.map { $0.from + $0.others }),
            "to": .count(event.change.map { $0.to + $0.others }),
            "until": .time(event.kind == .deploy ? entry.until : nil),
        ]
        return json.withoutNulls
    }

    private static func sentence(of entry: Entry) -> String {
        let event = entry.first
        let count = entry.nodes.count
        guard let group = event.group, count > 1 else {
            return event.change?.sentence ?? event.text
        }
        if event.kind == .deploy { return "\(group) on \(count) nodes" }
        let names = entry.nodes.sorted().prefix(namesMax) + (count > namesMax ? ["…"] : [])
        return "\(count) nodes \(group): \(names.joined(separator: ", "))"
    }
}
