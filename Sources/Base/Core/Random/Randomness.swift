internal import CSodium

/// A random generator that is strong enough for tokens and nonces, and repeats its output for the
/// same seed: the ChaCha20 key stream. The shell seeds it from the operating system, the simulator
/// from the seed of the run.
public struct Randomness: RandomNumberGenerator, Sendable {
    private var key: [UInt8]
    private var block: UInt64 = 0
    /// 512 bytes. With AVX2 these take no longer than 256 bytes.
    private var words = [UInt64](repeating: 0, count: 64)
    private var position = 64

    /// - Parameter seed: 32 bytes.
    public init(seed: [UInt8]) {
        precondition(seed.count == Int(crypto_stream_chacha20_KEYBYTES), "a seed has 32 bytes")
        key = seed
    }

    /// Starts the stream of a small seed, for simulations and tests.
    public init(seed: UInt64) {
        var bytes = [UInt8](repeating: 0, count: Int(crypto_stream_chacha20_KEYBYTES))
        for index in 0..<8 { bytes[index] = UInt8(truncatingIfNeeded: seed >> (8 * index)) }
        self.init(seed: bytes)
    }

    /// A generator with a seed from the operating system.
    public static func system() -> Randomness {
        var bytes = [UInt8](repeating: 0, count: Int(crypto_stream_chacha20_KEYBYTES))
        randombytes_buf(&bytes, bytes.count)
        return Randomness(seed: bytes)
    }

    public mutating func next() -> UInt64 {
        if position == words.count { refill() }
        defer { position += 1 }
        return words[position]
    }

    /// A uniformly distributed duration.
    public mutating func duration(in range: ClosedRange<Duration>) -> Duration {
        let low = range.lowerBound.nanoseconds
        let high = range.upperBound.nanoseconds
        return .nanoseconds(nanoseconds(in: low...high))
    }

    /// The same as `duration(in:)`, for limits that the caller has in nanoseconds.
    public mutating func nanoseconds(in range: ClosedRange<Int64>) -> Int64 {
        .random(in: range, using: &self)
    }

    private mutating func refill() {
        block += 1
        withUnsafeBytes(of: block.littleEndian) { nonce in
            words.withUnsafeMutableBytes { output in
                guard let nonce = nonce.baseAddress?.assumingMemoryBound(to: UInt8.self),
                    let start = output.baseAddress?.assumingMemoryBound(to: UInt8.self)
                else { return }
                crypto_stream_chacha20(start, UInt64(output.count), nonce, key)
            }
        }
        position = 0
    }
}
