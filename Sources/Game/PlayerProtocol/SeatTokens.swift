internal import CSodium
internal import Core
internal import Game

/// Encrypts and decrypts seat tokens with a key that all nodes share, so that each node can check a
/// token by itself.
///
/// A token is XChaCha20-Poly1305 in URL-safe base64. Its nonce is random except for the last four
/// bytes, which hold the generation of the keys. A key is wiped from memory when it is released.
public final class SeatTokens: Sendable {
    /// The first one encrypts; all of them decrypt.
    private let keys: [TokenKey]
    /// Increases each time the cluster changes to another key.
    private let generation: UInt32

    private static let nonceBytes = 24
    private static let generationBytes = 4
    /// How many key changes a node can have missed at most. A limit makes it unlikely that a random
    /// text passes for a token with newer keys.
    private static let changesMissedMax: UInt32 = 1_000
    private static let tagBytes = 16
    private static let claimBytes = 4 + 1 + 8 + 4 + 8
    private static let tokenBytes = nonceBytes + claimBytes + tagBytes
    private static let seatContext = Array("hokmd seat v1".utf8)
    private static let moveContext = Array("hokmd move v1".utf8)
    private static let replayContext = Array("hokmd replay v1".utf8)

    /// - Parameter keys: 32 bytes each. The first one encrypts new tokens, the others decrypt older
    ///   ones.
    public init(keys: [[UInt8]], generation: UInt32 = 0) {
        precondition(sodium_init() >= 0, "libsodium found no source of random numbers")
        precondition(
            !keys.isEmpty && keys.allSatisfy { $0.count == 32 },
            "a key of XChaCha20-Poly1305 has 32 bytes")
        self.keys = keys.map { TokenKey($0) }
        self.generation = generation
    }

    public convenience init(key: [UInt8]) {
        self.init(keys: [key])
    }

    /// Creates a random key. Its tokens are valid until this process ends.
    public convenience init() {
        var key = [UInt8](repeating: 0, count: 32)
        randombytes_buf(&key, key.count)
        self.init(key: key)
        sodium_memzero(&key, key.count)
    }

    public func seal(_ claim: SeatClaim) -> String {
        var writer = WireWriter(reserving: Self.claimBytes)
        writer.fixed(claim.room.number)
        writer.byte(claim.seat.rawValue)
        writer.fixed(claim.roomInstance)
        writer.fixed(claim.generation)
        writer.fixed(claim.expires)
        return seal(writer.bytes, context: Self.seatContext)
    }

    /// - Returns: `nil` if the text is not a token of this cluster. The caller must check when the
    ///   token expires.
    public func open(_ token: String) -> SeatClaim? {
        open(token, context: Self.seatContext).flatMap { try? SeatClaim($0) }
    }

    /// Makes the token of a `move` frame, which is no seat token.
    package func seal(move bytes: [UInt8]) -> String { seal(bytes, context: Self.moveContext) }

    package func open(move token: String) -> [UInt8]? { open(token, context: Self.moveContext) }

    func seal(replay bytes: [UInt8]) -> String { seal(bytes, context: Self.replayContext) }

    func open(replay key: String) -> [UInt8]? { open(key, context: Self.replayContext) }

    private func seal(_ plain: [UInt8], context: [UInt8]) -> String {
        var nonce = [UInt8](repeating: 0, count: Self.nonceBytes)
        randombytes_buf(&nonce, nonce.count - Self.generationBytes)
        for place in 0..<Self.generationBytes {
            nonce[nonce.count - 1 - place] = UInt8(truncatingIfNeeded: generation >> (8 * place))
        }
        var sealed = [UInt8](repeating: 0, count: plain.count + Self.tagBytes)
        let status = crypto_aead_xchacha20poly1305_ietf_encrypt(
            &sealed, nil, plain, UInt64(plain.count), context, UInt64(context.count), nil, nonce,
            keys[0].bytes)
        precondition(status == 0, "the encryption always succeeds")
        return Base64URL.encode(nonce + sealed)
    }

    private func open(_ token: String, context: [UInt8]) -> [UInt8]? {
        guard let bytes = Base64URL.decode(token), bytes.count > Self.nonceBytes + Self.tagBytes
        else { return nil }
        let sealed = Array(bytes[Self.nonceBytes...])
        let nonce = Array(bytes[..<Self.nonceBytes])
        for key in keys {
            var plain = [UInt8](repeating: 0, count: sealed.count - Self.tagBytes)
            let status = crypto_aead_xchacha20poly1305_ietf_decrypt(
                &plain, nil, nil, sealed, UInt64(sealed.count), context, UInt64(context.count),
                nonce, key.bytes)
            if status == 0 { return plain }
        }
        return nil
    }

    /// Whether a token that `open` refuses may be valid later: it seems to be encrypted with newer
    /// keys, which this node has not received yet.
    ///
    /// The generation in a token is not authenticated. So use the result only to choose the error
    /// code.
    public func mayOpenLater(_ token: String) -> Bool {
        guard let bytes = Base64URL.decode(token, count: Self.tokenBytes) else { return false }
        let tokenGeneration = bytes[(Self.nonceBytes - Self.generationBytes)..<Self.nonceBytes]
            .reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        return tokenGeneration > generation
            && tokenGeneration - generation <= Self.changesMissedMax
    }
}

/// A key in memory of its own, which is wiped when the key is released. With an array, wiping could
/// overwrite a copy and leave the original.
private final class TokenKey: Sendable {
    /// Written once, in `init`.
    nonisolated(unsafe) let bytes: UnsafePointer<UInt8>
    private let count: Int

    init(_ key: [UInt8]) {
        let place = UnsafeMutablePointer<UInt8>.allocate(capacity: key.count)
        place.initialize(from: key, count: key.count)
        bytes = UnsafePointer(place)
        count = key.count
    }

    deinit {
        let place = UnsafeMutablePointer(mutating: bytes)
        sodium_memzero(place, count)
        place.deallocate()
    }
}
