internal import Game
internal import Link

/// The copies that this server holds: of rooms that other servers run, and of rooms that wait for
/// their new owner.
struct CopyStore {
    private var copies: [RoomCode: HeldCopy] = [:]

    /// The epochs of rooms that other servers are known to have continued under a newer one.
    private(set) var superseded = EndedRooms()

    enum Outcome: Equatable {
        case stored
        case refused(CopyRefusal)
        /// The bytes do not decompress to a record.
        case damaged
    }

    subscript(code: RoomCode) -> HeldCopy? {
        get { copies[code] }
        set { copies[code] = newValue }
    }

    var count: Int { copies.count }
    var isEmpty: Bool { copies.isEmpty }

    /// Sorted, because equal inputs must give equal effects.
    var sortedCodes: [RoomCode] { copies.keys.sorted { $0.number < $1.number } }

    /// Stores a copy that a room's owner sent to this server as its successor.
    mutating func store(
        _ copy: RoomCopy, from owner: ServerInstance, at own: ServerInstance?, in map: ServerMap
    ) -> Outcome {
        let held = copies[copy.room]
        let holders =
            held.flatMap { $0.epoch == copy.epoch && $0.validated == map.number ? $0.holders : nil }
            ?? map.holders(of: copy.room)
        guard let own, holders.first == owner, holders.dropFirst().contains(own),
            Self.haveHeld(copy, holders, previous: held, in: map)
        else { return .refused(.otherPair) }
        var base: [UInt8] = []
        if let revision = copy.base {
            guard let held, held.epoch == copy.epoch, held.revision == revision else {
                return .refused(.needsWhole)
            }
            base = held.record
        }
        let record = CopyCodec.decompress(
            copy.compressed, against: base, byteCount: copy.byteCount)
        guard let record else { return .damaged }
        copies[copy.room] = HeldCopy(
            epoch: copy.epoch, revision: copy.revision, holders: holders,
            validated: map.number, record: record)
        return .stored
    }

    /// Whether these servers have held the room together in every view from the copy's epoch until
    /// now. An owner that missed views in between would not know that another server took it over.
    private static func haveHeld(
        _ copy: RoomCopy, _ holders: [ServerInstance], previous: HeldCopy?, in map: ServerMap
    ) -> Bool {
        let view = map.number
        guard copy.epoch <= view else { return false }
        if let previous, previous.epoch == copy.epoch, previous.validated == view { return true }
        return (copy.epoch...view).allSatisfy { map.holders(of: copy.room, in: $0) == holders }
    }

    mutating func recordCommit(of room: RoomCode, in epoch: UInt64, now: Milliseconds) {
        guard epoch > superseded.epoch(of: room) ?? 0 else { return }
        superseded.add(room, epoch: epoch - 1, at: now)
    }

    /// Drops a copy unless it is newer than this epoch.
    mutating func drop(_ room: RoomCode, through epoch: UInt64) {
        if let copy = copies[room], copy.epoch <= epoch { copies[room] = nil }
    }

    /// The copies that their rooms' owners in the current view may lack.
    func offers(in map: ServerMap) -> [RoomOffer] {
        let view = map.number
        return copies.compactMap { $1.validated < view ? $0 : nil }.sorted { $0.number < $1.number }
            .compactMap { copies[$0]?.offer(of: $0) }
    }
}
