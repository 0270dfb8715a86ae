internal import JSON

/// A room as its viewers have got it.
struct ViewedRoom {
    /// A state that a viewer got in a `joined`.
    struct PendingState {
        let version: Int
        let viewer: Int
        let seat: Int?
        let state: JSONValue
    }

    /// How many past states are stored. They are compared with a `joined` that comes after later
    /// frames of other viewers.
    static let pastMax = 64

    /// The public events so far; nil before the first `joined`.
    private(set) var log: RoomLog?
    private(set) var match = MatchState()
    /// The state after each of the last versions.
    private(set) var past: [(version: Int, match: MatchState)] = []
    /// States of versions whose events no viewer has got yet.
    var pendingStates: [PendingState] = []

    var version: Int { log?.version ?? 0 }

    mutating func append(_ frame: PublicFrame) -> [Finding] {
        let findings = match.apply(frame: frame.events)
        log?.append(frame)
        if past.count >= Self.pastMax { past.removeFirst(Self.pastMax / 2) }
        past.append((frame.version, match))
        return findings
    }

    /// Continues from a state. Earlier states cannot be compared with later ones, since the events
    /// in between are unknown.
    mutating func restart(from fresh: MatchState, at version: Int) {
        log = RoomLog(from: version)
        match = fresh
        past = [(version, fresh)]
    }
}
