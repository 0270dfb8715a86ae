internal import Game
internal import Link
internal import RoomMessages

/// The state of a room that this server holds but does not run: as its successor, or until the
/// room's new owner has it.
struct HeldCopy {
    var epoch: UInt64
    var revision: UInt64
    /// The servers that hold the room under that epoch, its owner first.
    var holders: [ServerInstance]
    /// The number of the latest view in which this server knows that they still held it.
    var validated: UInt64
    var record: [UInt8]
}

extension HeldCopy {
    init(_ offer: RoomOffer) {
        self.init(
            epoch: offer.epoch, revision: offer.revision, holders: offer.pair,
            validated: offer.validated, record: offer.record)
    }

    func offer(of room: RoomCode) -> RoomOffer {
        RoomOffer(
            room: room, epoch: epoch, revision: revision, pair: holders, validated: validated,
            record: record)
    }
}
