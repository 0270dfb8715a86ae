internal import CSodium

/// 32 secret bytes that determine a shuffle. They are never logged, and players get the seed of a
/// hand only after that hand.
public struct Seed: Hashable, Sendable {
    public static let byteCount = 32

    public let bytes: [UInt8]

    /// Restores a seed that was stored or revealed.
    ///
    /// - Returns: `nil` unless there are exactly 32 bytes.
    public init?(bytes: [UInt8]) {
        guard bytes.count == Self.byteCount else { return nil }
        self.bytes = bytes
    }

    /// A new seed from the system's random generator.
    public static func random() -> Seed {
        Sodium.ready
        var bytes = [UInt8](repeating: 0, count: byteCount)
        randombytes_buf(&bytes, byteCount)
        return Seed(bytes: bytes).unsafelyUnwrapped
    }

    /// Derives the seed of hand `number`; number 0 is the draw for the first hakem.
    ///
    /// `crypto_kdf` (keyed BLAKE2b) makes the subkeys independent: one of them reveals neither
    /// another one nor this seed, so the seed of a finished hand can be published.
    public func subkey(_ number: Int) -> Seed {
        precondition(number >= 0, "a hand number is 1 or more, or 0 for the draw")
        Sodium.ready
        var key = [UInt8](repeating: 0, count: Self.byteCount)
        let status = crypto_kdf_derive_from_key(
            &key, Self.byteCount, UInt64(number), Self.context, bytes)
        precondition(status == 0, "32 bytes are within crypto_kdf's range")
        return Seed(bytes: key).unsafelyUnwrapped
    }

    private static let context = "hokmdeal"
}

extension Seed: CustomStringConvertible {
    /// A fixed text, so that a log never contains the bytes.
    public var description: String { "Seed(secret)" }
}

/// Initialises libsodium. Read `ready` before the first call of any of its functions.
enum Sodium {
    static let ready: Void = {
        precondition(sodium_init() >= 0, "libsodium found no source of random numbers")
    }()
}
