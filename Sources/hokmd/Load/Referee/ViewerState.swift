internal import JSON

/// A player or spectator, over all its connections.
struct ViewerState {
    /// A message that expects a reply.
    struct Request {
        let message: JSONValue
        /// The error codes with which the server may refuse it, as far as the viewer knew when it
        /// was sent.
        let refusals: Set<String>
        /// Whether only the host may send it, and the viewer has not been host since then.
        var lacksHost: Bool
    }

    /// The highest version in an `ok` on this connection.
    var confirmedVersion = 0
    var view = SeatView()
    var isConnected = true
    /// Whether this connection received a `joined`.
    var isJoined = false
    var room: String?
    var token: String?
    /// The version of the last `events` or `joined` on this connection.
    var version = 0
    /// The latest version that was applied to `view`.
    var viewVersion = 0
    /// The index in the log of the frame that must come next. Valid only if `isAhead` is false.
    var next = 0
    /// Whether the viewer joined at a later version than the log has reached.
    var isAhead = false
    /// The version at which the viewer joined.
    var base = 0
    /// The frames of a viewer that is ahead. They are compared once the log has reached `base`.
    var backlog: [PublicFrame] = []
    /// The requests without a reply, by id.
    var requests: [Int: Request] = [:]
    var lastID = 0
    /// The version in the last `resume` until its `joined` arrives.
    var resumeVersion: Int?

    mutating func allowRequestsIfHost() {
        guard view.place.isHost else { return }
        for id in requests.keys { requests[id]?.lacksHost = false }
    }

    mutating func resetConnection(isConnected: Bool) {
        self.isConnected = isConnected
        isJoined = false
        isAhead = false
        backlog = []
        requests = [:]
        lastID = 0
        confirmedVersion = 0
        resumeVersion = nil
    }
}
