internal import NIOCore

/// Decides when a visible page sends the message `ping` on a good link (`linkwatch.js`).
struct PagePings {
    var lastFrame = NIODeadline.distantPast
    private var lastPing = NIODeadline.distantPast

    /// No ping follows a frame sooner.
    private static let silenceMin = TimeAmount.seconds(4)
    private static let urgentGap = TimeAmount.seconds(10)
    private static let idleSilence = TimeAmount.seconds(20)

    /// Returns whether to ping now, and when to call again.
    ///
    /// - Parameter isUrgent: whether it is the turn of this player, or of the one before.
    mutating func tick(isUrgent: Bool, now: NIODeadline) -> (pings: Bool, next: TimeAmount) {
        let urgent = max(lastFrame + Self.silenceMin, lastPing + Self.urgentGap)
        let due = isUrgent ? urgent : lastFrame + Self.idleSilence
        guard due <= now else { return (false, min(due - now, Self.silenceMin)) }
        guard lastPing < lastFrame else { return (false, Self.silenceMin) }
        lastPing = now
        return (true, Self.silenceMin)
    }
}
