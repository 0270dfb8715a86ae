public import Core
public import RoomMessages

/// The effects of an event loop's sessions. Each session appends its own, so none is copied on its way to the socket.
public struct EffectQueue {
    /// What one input has caused in one session.
    public struct Run {
        public let session: SessionID
        /// Requires a call of `tick` for this session at this time, or up to one tick of a coarse
        /// timer later. If there are several requests, the earliest counts.
        public let wake: Instant?
        /// Its indices in `all`.
        public let places: Range<Int>
    }

    /// `SessionTable` has already carried out those for servers.
    public internal(set) var all: [SessionEffect] = []
    public private(set) var runs: [Run] = []

    /// The indices of the effects that belong to no run yet.
    var open: Range<Int> { (runs.last?.places.upperBound ?? 0)..<all.count }

    mutating func endRun(of session: SessionID, wake: Instant? = nil) {
        let places = open
        guard !places.isEmpty || wake != nil else { return }
        runs.append(Run(session: session, wake: wake, places: places))
    }

    mutating func removeAll() {
        guard !runs.isEmpty else { return }
        all.removeAll(keepingCapacity: true)
        runs.removeAll(keepingCapacity: true)
    }
}
