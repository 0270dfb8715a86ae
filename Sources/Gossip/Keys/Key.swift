internal import CSodium
internal import Core

/// A cluster key: 32 bytes that every member has. It is stored in locked memory and wiped when it
/// is released.
public final class Key: @unchecked Sendable, Equatable {
    public static let bytesCount = Int(crypto_aead_xchacha20poly1305_ietf_KEYBYTES)
    /// The first four bytes of the key's BLAKE2b hash. Each packet contains the id of the key that
    /// sealed it.
    public let id: UInt32
    // Never written after `init`, so several threads may read it.
    package let storage: UnsafeMutableRawPointer

    public init?(bytes: [UInt8]) {
        guard bytes.count == Key.bytesCount, sodium_init() >= 0,
            let storage = sodium_malloc(Key.bytesCount)
        else { return nil }
        self.storage = storage
        storage.copyMemory(from: bytes, byteCount: Key.bytesCount)
        id = Key.id(of: bytes)
    }

    /// Computes the id of a key without allocating locked memory for it.
    package static func id(of bytes: [UInt8]) -> UInt32 {
        var hash = [UInt8](repeating: 0, count: Int(crypto_generichash_BYTES))
        crypto_generichash(&hash, hash.count, bytes, UInt64(bytes.count), nil, 0)
        return hash.prefix(4).reduce(0) { $0 << 8 | UInt32($1) }
    }

    deinit { sodium_free(storage) }

    /// Creates a key with the system's random generator.
    public static func generate() -> Key? {
        var bytes = [UInt8](repeating: 0, count: bytesCount)
        randombytes_buf(&bytes, bytes.count)
        defer { sodium_memzero(&bytes, bytes.count) }
        return Key(bytes: bytes)
    }

    /// Parses a key from a line of the key file: standard base64 with padding.
    public convenience init?(base64: some StringProtocol) { self.init(base64: base64.utf8) }

    convenience init?(base64 text: some Collection<UInt8>) {
        var bytes = Base64.decode(text) ?? []
        defer { sodium_memzero(&bytes, bytes.count) }
        guard bytes.count == Key.bytesCount else { return nil }
        self.init(bytes: bytes)
    }

    /// The form of a key id that operators see: 8 hexadecimal digits.
    public static func text(of id: UInt32) -> String { id.hexText }

    /// The key's line in the key file. It is secret: the caller must not log it.
    public var base64: String {
        var bytes = bytes
        defer { sodium_memzero(&bytes, bytes.count) }
        return Base64.encode(bytes)
    }

    /// The key's bytes, to send them to another member in a sealed packet.
    package var bytes: [UInt8] {
        [UInt8](UnsafeRawBufferPointer(start: storage, count: Key.bytesCount))
    }

    public static func == (one: Key, other: Key) -> Bool {
        sodium_memcmp(one.storage, other.storage, Key.bytesCount) == 0
    }
}

extension Key {
    /// Derives a key for another purpose. The derived key reveals nothing about this one
    /// (libsodium's `crypto_kdf`, keyed BLAKE2b).
    ///
    /// - Parameters:
    ///   - number: distinguishes several keys of one purpose.
    ///   - context: the purpose, in exactly eight ASCII letters.
    /// - Returns: nil if the system has no locked memory left.
    public func derived(_ number: UInt64, context: StaticString) -> Key? {
        precondition(
            context.utf8CodeUnitCount == Int(crypto_kdf_CONTEXTBYTES), "a context has 8 letters")
        var bytes = [UInt8](repeating: 0, count: Key.bytesCount)
        defer { sodium_memzero(&bytes, bytes.count) }
        let name = context.withUTF8Buffer { $0.map { CChar(bitPattern: $0) } }
        let result = crypto_kdf_derive_from_key(
            &bytes, bytes.count, number, name, storage.assumingMemoryBound(to: UInt8.self))
        return result == 0 ? Key(bytes: bytes) : nil
    }

    /// Passes the key's bytes to `body`, for a library that needs them. `body` MUST NOT keep them.
    public func withUnsafeBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        body(UnsafeRawBufferPointer(start: storage, count: Key.bytesCount))
    }
}
