internal import Core
internal import JSON
internal import Link

/// Decides when a scaler stores the number of rooms of each server. With these numbers it counts the
/// rooms that were lost in a restart of the whole cluster.
struct RoomHoldings: Sendable {
    private var saved: [RoomLossMeter.Holding] = []
    private var savedAt: Moment?

    /// Each write waits for the disk. After a power cut, the stored numbers are this much too old.
    private static let interval = Duration.seconds(5)

    /// Returns the lines of `rooms.jsonl` if they have changed and are due.
    ///
    /// - Parameter isLast: whether the scaler stops.
    mutating func takeChange(
        of meter: RoomLossMeter, at now: Moment, isLast: Bool = false
    ) -> [JSONValue]? {
        if !isLast, let savedAt, savedAt <= now, now - savedAt < Self.interval { return nil }
        let holdings = meter.holdings
        let isSame = holdings.elementsEqual(saved) {
            ($0.instance, $0.rooms, $0.inherited) == ($1.instance, $1.rooms, $1.inherited)
        }
        guard !isSame else { return nil }
        saved = holdings
        savedAt = now
        return holdings.map(\.json)
    }
}

extension RoomLossMeter.Holding {
    fileprivate var json: JSONValue {
        [
            "node": .string("\(node.rawValue)"), "instance": .string("\(instance)"),
            "rooms": .count(rooms), "inherited": .count(inherited),
            "at": .int(Int64(reportedAt / .milliseconds(1))),
        ]
    }

    init?(json: JSONValue) {
        func count(_ name: String) -> Int? {
            json[name]?.int.flatMap { UInt32(exactly: $0) }.map { Int($0) }
        }
        guard let node = json["node"]?.string.flatMap({ UInt64($0) }),
            let instance = json["instance"]?.string.flatMap({ UInt64($0) }),
            let rooms = count("rooms"), let inherited = count("inherited"),
            let at = json["at"]?.int, (0..<1 << 53).contains(at)
        else { return nil }
        self.init(
            node: NodeID(rawValue: node), instance: instance, rooms: rooms, inherited: inherited,
            reportedAt: .milliseconds(at))
    }
}
