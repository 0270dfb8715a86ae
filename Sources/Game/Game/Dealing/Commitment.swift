internal import CSodium

/// A hash of a hand's seed. Players get it before the deal and the seed after the hand, so they can
/// check that the server did not change the cards in between.
///
/// BLAKE2b-256 over `"hokmd.deal.v1"`, the 32 bytes of the seed, the room code in 6 ASCII bytes and
/// the number of the hand in 4 bytes, little-endian.
public struct Commitment: Hashable, Sendable {
    public static let byteCount = 32

    /// The hash, which the `deal` event carries in hexadecimal.
    public let bytes: [UInt8]

    /// Hashes the seed of hand number `hand`, which is 1 or more.
    public init(seed: Seed, room: RoomCode, hand: Int) {
        Sodium.ready
        var message = Array("hokmd.deal.v1".utf8)
        message += seed.bytes
        message += room.ascii
        withUnsafeBytes(of: UInt32(hand).littleEndian) { message.append(contentsOf: $0) }
        var digest = [UInt8](repeating: 0, count: Self.byteCount)
        let status = crypto_generichash(
            &digest, Self.byteCount, message, UInt64(message.count), nil, 0)
        precondition(status == 0, "32 bytes are within crypto_generichash's range")
        bytes = digest
    }
}
