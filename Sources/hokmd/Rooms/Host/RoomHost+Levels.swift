internal import Game
internal import Link
internal import PlayerProtocol

// Keeps what level 2 of the player protocol adds away from the clients and servers that have only
// level 1. Such a server continues a room of level 2 as a plain one, unless it has house rules.
extension RoomHost {
    /// Whether a view change could move a room to a server that has only level 1.
    var hasLevelOneServers: Bool { peers.levelOne.contains { map.contains($0) } }

    /// Returns the request in the form that the client, the room and all servers support.
    func supportedForm(
        of attach: Attach, by profile: ClientProfile, in code: RoomCode
    ) throws(ErrorCode) -> Attach {
        switch attach {
        case .create(_, let options):
            guard options.houseRules.isStandard || profile.level > 1 else { throw .needsLevel2 }
            guard hasLevelOneServers else { break }
            guard let plain = attach.atLevel1 else { throw .notSupported }
            return plain
        case .quick:
            if hasHouseRules(code) { throw .roomFull }
        case .join, .watch, .resume:
            if profile.level == 1, hasHouseRules(code) { throw .needsLevel2 }
        case .rejoin: break
        }
        return attach
    }

    /// Whether all servers could read the room after this input.
    func isSupported(_ input: PlayerInput) -> Bool {
        guard case .table(.options(let options)) = input else { return true }
        return options.houseRules.isStandard || !hasLevelOneServers
    }

    /// Ends the rooms, and drops the copies, that the view assigns to a server that can't read them.
    mutating func endUnreadableRooms() {
        guard hasLevelOneServers else { return }
        for code in rooms.sortedCodes { endIfUnreadable(code) }
        for code in copies.sortedCodes {
            guard let owner = map.holders(of: code).first, peers.levelOne.contains(owner),
                let copy = copies[code], Room.needsLevel2(record: copy.record)
            else { continue }
            copies[code] = nil
        }
    }

    mutating func endIfUnreadable(_ code: RoomCode) {
        guard hasHouseRules(code), !peers.levelOne.isDisjoint(with: map.holders(of: code))
        else { return }
        rooms.change(code, in: &turn) { room, _ in
            room.end("this room has ended: its server went back to a release without house rules")
        }
    }

    private func hasHouseRules(_ code: RoomCode) -> Bool {
        rooms[code]?.room.table.identity.options.houseRules.isStandard == false
    }
}
