internal import NIOCore

/// A release of the web page, which simulated players can imitate.
package enum PageRelease: String, CaseIterable, Sendable {
    case current
    case release03 = "0.3.0"
}

/// Decides when a visible page sends the message `ping` on a good link (`linkwatch.js`).
struct PagePings {
    let release: PageRelease
    var lastFrame = NIODeadline.distantPast
    private var lastPing = NIODeadline.distantPast

    private static let urgentGap = TimeAmount.seconds(10)
    private static let idleSilence = TimeAmount.seconds(20)

    init(_ release: PageRelease) { self.release = release }

    /// No ping follows a frame sooner.
    var silenceMin: TimeAmount { release == .current ? .seconds(4) : .seconds(1) }

    /// Returns whether to ping now, and when to call again.
    ///
    /// - Parameter isUrgent: whether it is the turn of this player, or of the one before.
    mutating func tick(isUrgent: Bool, now: NIODeadline) -> (pings: Bool, next: TimeAmount) {
        var due = lastFrame + silenceMin
        if release == .current {
            due = isUrgent ? max(due, lastPing + Self.urgentGap) : lastFrame + Self.idleSilence
        }
        guard due <= now else { return (false, min(due - now, silenceMin)) }
        guard lastPing < lastFrame else { return (false, silenceMin) }
        lastPing = now
        return (true, silenceMin)
    }
}
