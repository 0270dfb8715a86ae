internal import Core

/// Decides when a node sends its view number to other nodes, which reply if they have a newer view.
struct ViewGossip: Sendable {
    /// When the number is sent to a random member next.
    var deadline = Instant.never
    private var lastRequest: (number: UInt64, at: Instant) = (0, .origin)

    /// Allows one request per `interval` for each view number.
    mutating func mayRequest(_ number: UInt64, interval: Duration, now: Instant) -> Bool {
        guard number > lastRequest.number || now >= lastRequest.at.advanced(by: interval) else {
            return false
        }
        lastRequest = (number, now)
        return true
    }
}
