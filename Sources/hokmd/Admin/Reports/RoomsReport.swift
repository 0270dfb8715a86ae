package import JSON

/// The rooms of the cluster: each room of this node, and the number of rooms on each other server.
package struct RoomsReport: AdminReport {
    /// The number of rooms in the cluster.
    package var total: Int
    /// The number of rooms on this node, including those that the list omits.
    package var here: Int
    package var rooms: [RoomReport]
    package var elsewhere: [Elsewhere]

    /// The number of rooms on another server, by its latest load report. It is up to a second old.
    package struct Elsewhere: AdminReport {
        package var node: String
        package var rooms: Int

        package init(node: String, rooms: Int) {
            self.node = node
            self.rooms = rooms
        }

        package func write(to writer: inout JSONWriter) {
            writer.beginObject()
            writer.member("node", node)
            writer.member("rooms", rooms)
            writer.endObject()
        }
    }

    package init(here: Int, rooms: [RoomReport], elsewhere: [Elsewhere] = []) {
        total = elsewhere.reduce(here) { $0 + $1.rooms }
        self.here = here
        self.rooms = rooms
        self.elsewhere = elsewhere
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("total", total)
        writer.member("here", here)
        writer.member("rooms", reports: rooms)
        writer.member("elsewhere", reports: elsewhere)
        writer.endObject()
    }
}
