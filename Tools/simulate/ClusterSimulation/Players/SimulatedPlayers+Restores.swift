internal import Game
internal import Link
internal import Rooms

// Passes questions about restored rooms to the oracle of this run.
extension SimulatedPlayers {
    func isExcused(_ room: UInt64) -> Bool {
        store?.rooms.isExcused(room) ?? restores.isExcused(room)
    }
    func hasJumped(_ room: UInt64) -> Bool {
        store?.rooms.hasJumped(room) ?? restores.hasJumped(room)
    }

    /// Whether the room is in a store that its owner must consult.
    func isStored(_ code: RoomCode) -> Bool {
        if let store { return oracle.instances(of: code).contains(where: store.rooms.mustReturn) }
        return servers.contains { rooms in
            rooms.manager.map.holders(of: code).first == rooms.manager.instance
                && oracle.instances(of: code).contains {
                    restores.isStored($0, in: rooms.watch.consulted)
                }
        }
    }

}
