internal import CSodium

/// Shuffles the 52 cards. The same seed always gives the same order.
public enum Shuffle {
    /// The cards in the order in which they are dealt.
    ///
    /// A Fisher–Yates shuffle (Durstenfeld's form) over the cards in index order. Its random bytes
    /// are `randombytes_buf_deterministic` of the seed (ChaCha20), used in order. For position i
    /// from 51 down to 1, a byte b below the largest multiple of i + 1 that fits in 256 gives j = b
    /// mod (i + 1). Other bytes are skipped, so that every j is equally likely.
    ///
    /// Cards that `variant` does not use are left out. `isRedeal` gives the second shuffle of the
    /// same stream of bytes.
    public static func deck(from seed: Seed, variant: Variant = .standard, isRedeal: Bool = false)
        -> [Card]
    {
        var source = DeterministicBytes(seed: seed)
        if isRedeal { _ = shuffled(with: &source) }
        return shuffled(with: &source).filter(variant.pack.contains)
    }

    private static func shuffled(with source: inout DeterministicBytes) -> [Card] {
        var deck = (0..<52).map { Card(index: $0) }
        for position in stride(from: 51, to: 0, by: -1) {
            deck.swapAt(position, source.below(position + 1))
        }
        return deck
    }

    /// The draw for the first hakem. Starting at a random seat, each seat gets one card until the
    /// first ace appears; that seat becomes hakem.
    public static func hakemDraw(from seed: Seed, variant: Variant = .standard) -> [PlayedCard] {
        var source = DeterministicBytes(seed: seed.subkey(1))
        let start = Seat.all[source.below(variant.players)]
        var draw: [PlayedCard] = []
        for (turn, card) in deck(from: seed, variant: variant).enumerated() {
            draw.append(PlayedCard(seat: variant.seat(after: start, by: turn), card: card))
            if card.rank == Card.aceRank { break }
        }
        return draw
    }

    /// Continues the draw for the hakem among the other three seats. The second ace finds the
    /// hakem's partner.
    package static func partnerDraw(from seed: Seed) -> (
        cards: [PlayedCard], hakem: Seat, partner: Seat
    ) {
        var draw = hakemDraw(from: seed)
        let hakem = draw[draw.count - 1].seat
        for (turn, card) in deck(from: seed).dropFirst(draw.count).enumerated() {
            draw.append(PlayedCard(seat: hakem.advanced(by: 1 + turn % 3), card: card))
            if card.rank == Card.aceRank { break }
        }
        return (draw, hakem, draw[draw.count - 1].seat)
    }
}

/// The random byte stream of a seed, generated in blocks.
private struct DeterministicBytes {
    private let seed: Seed
    private var bytes: [UInt8]
    private var position = 0

    /// A shuffle uses 51 bytes and skips about 9 on average, so one block is almost always enough.
    private static let blockBytes = 128

    init(seed: Seed) {
        self.seed = seed
        bytes = Self.stream(seed, count: Self.blockBytes)
    }

    /// A uniform random number in `0..<bound`. `bound` is 1…256.
    mutating func below(_ bound: Int) -> Int {
        let accepted = 256 - 256 % bound
        while true {
            let byte = Int(next())
            if byte < accepted { return byte % bound }
        }
    }

    private mutating func next() -> UInt8 {
        if position == bytes.count {
            // A longer stream starts with the same bytes, so the position stays valid.
            bytes = Self.stream(seed, count: bytes.count * 2)
        }
        defer { position += 1 }
        return bytes[position]
    }

    private static func stream(_ seed: Seed, count: Int) -> [UInt8] {
        Sodium.ready
        var bytes = [UInt8](repeating: 0, count: count)
        randombytes_buf_deterministic(&bytes, count, seed.bytes)
        return bytes
    }
}
