package import JSON

/// What became of a decision that changed the number of servers.
package struct DecisionResult: AdminReport {
    /// `starting`, `ready`, `failed`, `draining`, `gone`, `superseded`.
    package var state: String
    /// The time from the decision to that state, or until now while the change is under way.
    package var seconds: Double
    package var roomsMoved: Int?
    /// Why a launch failed.
    package var reason: String?

    package init(state: String, seconds: Double, roomsMoved: Int?, reason: String?) {
        self.state = state
        self.seconds = seconds
        self.roomsMoved = roomsMoved
        self.reason = reason
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("state", state)
        writer.key("seconds")
        writer.double(seconds)
        writer.member("rooms_moved", roomsMoved)
        writer.member("reason", reason)
        writer.endObject()
    }
}
