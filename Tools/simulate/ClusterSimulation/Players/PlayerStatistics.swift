internal import JSON

/// Counts of what happened to the players of a run.
package struct PlayerStatistics: Equatable, Sendable {
    enum Event { case acknowledged, resumed, held, lost, dropped, excused }

    package var messages = 0
    package var matches = 0
    package private(set) var acknowledged = 0
    package private(set) var resumed = 0
    /// Connections that were closed because the room was unreachable for too long.
    package private(set) var held = 0
    /// Rooms that were lost because all servers that held them were gone.
    package private(set) var lost = 0
    /// Connections that were lost with their gateways.
    package private(set) var dropped = 0
    /// Rooms that continued from a store, and those among them whose hand was dealt anew.
    package var restored = 0
    package var dealtAnew = 0
    /// Rooms that have gone back or are lost within the two limits of the store's promise.
    package private(set) var excused = 0

    /// At tables of friends: how often the players received each type of message and event.
    package private(set) var received: [String: Int] = [:]

    mutating func count(_ message: JSONValue) {
        for each in message["type"] == "events" ? message["events"]?.array ?? [] : [message] {
            var type = each["code"]?.string ?? each["type"]?.string ?? ""
            if each["stand_in"] == true { type = each["open"] == true ? "open" : "stand_in" }
            received[type, default: 0] += 1
        }
    }

    mutating func record(_ event: Event) {
        switch event {
        case .acknowledged: acknowledged += 1
        case .resumed: resumed += 1
        case .held: held += 1
        case .lost: lost += 1
        case .dropped: dropped += 1
        case .excused: excused += 1
        }
    }
}
