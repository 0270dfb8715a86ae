internal import Core
internal import StoreMessages

/// A room whose moves are only in the `BatchLog`.
struct OpenRoom {
    /// The number of the batch that has brought the base.
    let start: UInt64
    /// The record in the room's own row.
    let base: [UInt8]
    /// Whether the log has the base too, as a replica that catches up needs it.
    let isBaseLogged: Bool
    var latest: SavedRoom
}

/// The open rooms of a `store.db`, with the changes of the running transaction.
struct OpenRooms {
    private var rooms: [RoomID: OpenRoom]
    /// What the running transaction has replaced, in its order.
    private var replaced: [(code: RoomID, room: OpenRoom?)] = []
    private var wasEmpty: Bool

    init(_ rooms: [RoomID: OpenRoom] = [:]) {
        self.rooms = rooms
        wasEmpty = rooms.isEmpty
    }

    var isEmpty: Bool { rooms.isEmpty }
    /// Whether the running transaction has opened the first room, or folded the last one.
    var changesFormat: Bool { wasEmpty != isEmpty }

    subscript(code: RoomID) -> OpenRoom? {
        get { rooms[code] }
        set {
            replaced.append((code, rooms[code]))
            rooms[code] = newValue
        }
    }

    /// In the order of their rows.
    func opened(upTo number: UInt64) -> [(code: RoomID, room: SavedRoom)] {
        rooms.compactMap { $1.start <= number ? (code: $0, room: $1.latest) : nil }
            .sorted { $0.code.number < $1.code.number }
    }

    mutating func commit() {
        replaced.removeAll(keepingCapacity: true)
        wasEmpty = isEmpty
    }

    mutating func rollBack() {
        while let (code, room) = replaced.popLast() { rooms[code] = room }
    }
}
