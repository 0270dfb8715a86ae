/// Decides how many requests the site gets at a time.
///
/// As in TCP Vegas (Brakmo and Peterson, 1995), the window grows while the answers stay as quick as before, and
/// shrinks when they get slower, because requests then queue at the site. It is judged in *rounds* of as many answers
/// as its size.
package struct RequestWindow {
    package private(set) var size = Self.sizes.lowerBound

    /// The most gives 1,000 results a second to a site that needs 100 ms. Each request has a thread.
    package static let sizes = 16...128
    /// Answers may be slower by this time without a cause at the site, since it includes a commit.
    private static let noise = Duration.milliseconds(5)

    private var answers = 0
    private var time = Duration.zero
    private var wasFull = false
    /// The mean time of the quickest round since the window last had its least size.
    private var quickest = Duration.zero

    package init() {}

    /// Call this when an event has to wait for the window.
    package mutating func noteFull() { wasFull = true }

    package mutating func noteAnswer(after duration: Duration) {
        answers += 1
        time += duration
        guard answers >= size else { return }
        let mean = time / answers
        quickest = size == Self.sizes.lowerBound ? mean : min(quickest, mean)
        if !wasFull || mean > quickest * 1.5 + Self.noise {
            resize(to: size * 3 / 4)
        } else if mean <= quickest * 1.25 + Self.noise {
            resize(to: size * 3 / 2)
        } else {
            resize(to: size)
        }
    }

    package mutating func noteFailure() { resize(to: size / 2) }

    private mutating func resize(to wanted: Int) {
        size = min(max(wanted, Self.sizes.lowerBound), Self.sizes.upperBound)
        answers = 0
        time = .zero
        wasFull = false
    }
}
