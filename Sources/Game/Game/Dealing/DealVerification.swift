/// Checks with the messages that a client saved that a hand was dealt as committed.
public struct DealVerification: Equatable, Sendable {
    /// The cards in the order in which they were dealt.
    public let deck: [Card]
    private let seed: Seed

    /// Why the check failed.
    public enum Mismatch: Error, Equatable, Sendable {
        /// The revealed seed, room and hand number do not hash to the commitment.
        case commitment
    }

    /// Checks a revealed seed against its commitment, and repeats the shuffle.
    ///
    /// - Parameters:
    ///   - commitment: the 32 bytes of the `deal` event.
    ///   - seed: the seed of the `hand` event's `reveal`.
    ///   - room: the code of the room in which the hand was played.
    ///   - hand: the number of the hand, from 1.
    public init(
        commitment: [UInt8], seed: Seed, room: RoomCode, hand: Int
    ) throws(Mismatch) {
        guard Commitment(seed: seed, room: room, hand: hand).bytes == commitment else {
            throw .commitment
        }
        self.seed = seed
        deck = Shuffle.deck(from: seed)
    }

    /// The cards that `seat` was dealt when `hakem` was the hakem.
    public func cards(
        of seat: Seat, hakem: Seat, variant: Variant = .standard, isRedeal: Bool = false
    ) -> CardSet {
        Deal(seed: seed, hakem: hakem, variant: variant, isRedeal: isRedeal).held[seat.index]
    }
}
