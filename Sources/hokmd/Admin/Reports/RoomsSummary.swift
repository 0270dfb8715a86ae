package import JSON

/// The rooms of the whole cluster, counted by whether they have a copy.
package struct RoomsSummary: AdminReport {
    package var total = 0
    /// Rooms with a copy on another server.
    package var replicated = 0
    package var unreplicated = 0
    /// Rooms that can't continue because the server with their copy is unreachable.
    package var paused = 0

    package init(total: Int = 0, replicated: Int = 0, unreplicated: Int = 0, paused: Int = 0) {
        self.total = total
        self.replicated = replicated
        self.unreplicated = unreplicated
        self.paused = paused
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("total", total)
        writer.member("replicated", replicated)
        writer.member("unreplicated", unreplicated)
        writer.member("paused", paused)
        writer.endObject()
    }
}
