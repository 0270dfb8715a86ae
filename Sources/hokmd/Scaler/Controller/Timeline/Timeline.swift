internal import Core
package import Policy

/// The events of the last 35 days. It tracks which ones must be saved, and sent to other scalers.
package struct Timeline: Sendable {
    private(set) var events: [String: TimelineEvent] = [:]
    /// The ids of the scalings that have no result yet.
    private var unfinished: Set<String> = []
    private var unsaved: Set<String> = []
    /// When events changed, for as long as they are sent to other scalers.
    private var changedAt: [String: Moment] = [:]

    static let keptFor = Duration.seconds(35 * 86_400)
    /// A scaling takes about 1 KiB of memory and of the file.
    static let eventsMax = 10_000
    private static let textBytesMax = 600
    /// The state goes to other scalers once a second without an acknowledgement, so it repeats an
    /// event for this time.
    private static let sharedFor = Duration.seconds(5)
    private static let sharedMax = 100
    /// Reports that a node failed are about the same failure if their times are this close.
    private static let sameFailureWithin = Duration.seconds(15)

    /// Adds an event unless it is known. The result of a known scaling is updated.
    mutating func add(_ event: TimelineEvent) {
        if let known = events[event.id] {
            guard known.change?.isUnderWay == true, known != event else { return }
        } else if event.kind == .failure, event.group == TimelineEvent.failedNodes {
            let times = event.at - Self.sameFailureWithin...event.at + Self.sameFailureWithin
            let isKnown = events.values.contains {
                times.contains($0.at) && $0.node == event.node && $0.group == event.group
            }
            if isKnown { return }
        }
        replace(event)
    }

    mutating func replace(_ event: TimelineEvent) {
        restore(event)
        unsaved.insert(event.id)
    }

    /// Adds an event that is already saved.
    mutating func restore(_ event: TimelineEvent) {
        var event = event
        if event.text.utf8.count > Self.textBytesMax {
            event.text = String(decoding: event.text.utf8.prefix(Self.textBytesMax), as: UTF8.self)
        }
        events[event.id] = event
        if event.change?.isUnderWay == true {
            unfinished.insert(event.id)
        } else {
            unfinished.remove(event.id)
        }
        if events.count > Self.eventsMax { dropOldest() }
    }

    /// Deletes old events of the most frequent kind, so that a flood of one kind spares the others.
    private mutating func dropOldest() {
        let kinds = Dictionary(grouping: events.values, by: \.kind).values
        let frequent = Self.newestFirst(kinds.max { $0.count < $1.count } ?? [])
        for event in frequent.suffix(Self.eventsMax / 10) { events[event.id] = nil }
    }

    /// - Parameter now: the earliest time that it may be (`SteadyClock`).
    mutating func expire(at now: Moment) {
        events = events.filter { now - $0.value.at <= Self.keptFor }
        unfinished = unfinished.filter { events[$0] != nil }
    }

    // MARK: Saving and sharing

    /// Returns the events that were added or changed since the last call, oldest first.
    mutating func takeChanges(at now: Moment) -> [TimelineEvent] {
        changedAt = changedAt.filter { (.zero...Self.sharedFor).contains(now - $0.value) }
        for id in unsaved { changedAt[id] = now }
        defer { unsaved = [] }
        return Self.newestFirst(unsaved.compactMap { events[$0] }).reversed()
    }

    /// The events to send to the other scalers now.
    var shared: [TimelineEvent] {
        Array(Self.newestFirst(changedAt.keys.compactMap { events[$0] }).prefix(Self.sharedMax))
    }

    /// Sends the latest events again, for a scaler that was away.
    mutating func shareLatest(at now: Moment) {
        for event in select({ _ in true }).prefix(Self.sharedMax) { changedAt[event.id] = now }
    }

    // MARK: Reading

    /// Oldest first.
    var scalingsUnderWay: [TimelineEvent] {
        Self.newestFirst(unfinished.compactMap { events[$0] }).reversed()
    }

    /// Returns events, newest first.
    package func select(_ isIncluded: (TimelineEvent) -> Bool) -> [TimelineEvent] {
        Self.newestFirst(events.values.filter(isIncluded))
    }

    package func event(of decision: Decision) -> TimelineEvent? {
        events[TimelineEvent.id(of: decision)]
    }

    private static func newestFirst(_ events: [TimelineEvent]) -> [TimelineEvent] {
        events.sorted { $0.at != $1.at ? $0.at > $1.at : $0.id > $1.id }
    }
}
