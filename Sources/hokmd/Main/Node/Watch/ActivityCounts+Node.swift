import Gateway
import Link
import Rooms

extension ActivityCounts {
    private static let gatewayEvents: [(Kind, GatewayCounters.Event)] = [
        (.connections, .upgrades), (.resumesDone, .resumesOk),
        (.resumesFailed, .resumesUnavailable), (.messages, .messages), (.refused, .errorsSent),
        (.turnedAwayConnectionLimit, .refusedConnectionLimit),
        (.turnedAwayAddressLimit, .refusedAddressLimit), (.turnedAwayOrigin, .refusedOrigin),
        (.visitors, .visitors), (.returnedWithinDay, .visitorsBackIn1Day),
        (.returnedWithinWeek, .visitorsBackIn7Days), (.answeredInTime, .answeredInTime),
        (.answersMissed, .answersMissed), (.serverErrors, .serverErrors), (.seatsLeft, .seatsLeft),
        (.namesReported, .namesReported),
    ]

    /// The totals of this node.
    init(rooms: RoomCounters, gateway: PlayerListener?) {
        self.init(
            [
                .matchesStarted: rooms.matchesStarted, .matchesCompleted: rooms.matchesCompleted,
                .matchesAbandoned: rooms.matchesAbandoned, .matchesLost: rooms.matchesLost,
                .roomsMoved: rooms.roomsTakenOver, .roomsLost: rooms.roomsLost,
                .roomsRestored: rooms.roomsRestored, .roomsDealtAnew: rooms.roomsDealtAnew,
            ], stays: gateway?.stays.counts.map { Int(clamping: $0) } ?? [])
        guard let gateway else { return }
        for (kind, event) in Self.gatewayEvents { self[kind] = Int(clamping: gateway.total(event)) }
    }
}
