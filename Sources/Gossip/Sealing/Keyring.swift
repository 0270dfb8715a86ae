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
    let storage: UnsafeMutableRawPointer

    public init?(bytes: [UInt8]) {
        guard bytes.count == Key.bytesCount, sodium_init() >= 0,
            let storage = sodium_malloc(Key.bytesCount)
        else { return nil }
        self.storage = storage
        storage.copyMemory(from: bytes, byteCount: Key.bytesCount)
        id = Key.id(of: bytes)
    }

    /// Computes the id of a key without allocating locked memory for it.
    static func id(of bytes: [UInt8]) -> UInt32 {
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
    public convenience init?(base64: some StringProtocol) {
        var text = Array(base64.utf8)
        defer { sodium_memzero(&text, text.count) }
        // Read the array directly. A slice would be a second owner of the storage, and wiping the
        // array would then wipe a copy.
        guard var bytes = text.withUnsafeBytes({ Key.bytes(base64: $0) }) else { return nil }
        defer { sodium_memzero(&bytes, bytes.count) }
        self.init(bytes: bytes)
    }

    convenience init?(base64 text: UnsafeRawBufferPointer) {
        guard var bytes = Key.bytes(base64: text) else { return nil }
        defer { sodium_memzero(&bytes, bytes.count) }
        self.init(bytes: bytes)
    }

    /// Decodes a key. The caller must wipe the result.
    private static func bytes(base64 text: UnsafeRawBufferPointer) -> [UInt8]? {
        var bytes = [UInt8](repeating: 0, count: Key.bytesCount)
        var count = 0
        let result = sodium_base642bin(
            &bytes, bytes.count, text.baseAddress?.assumingMemoryBound(to: CChar.self), text.count,
            nil, &count, nil, sodium_base64_VARIANT_ORIGINAL)
        guard result == 0, count == Key.bytesCount else {
            sodium_memzero(&bytes, bytes.count)
            return nil
        }
        return bytes
    }

    /// The form of a key id that operators see: 8 hexadecimal digits.
    public static func text(of id: UInt32) -> String {
        let digits = String(id, radix: 16)
        return String(repeating: "0", count: 8 - digits.count) + digits
    }

    /// The key's line in the key file. It is secret: the caller must not log it.
    public var base64: String {
        let variant = sodium_base64_VARIANT_ORIGINAL
        var text = [CChar](repeating: 0, count: sodium_base64_encoded_len(Key.bytesCount, variant))
        let bytes = storage.assumingMemoryBound(to: UInt8.self)
        sodium_bin2base64(&text, text.count, bytes, Key.bytesCount, variant)
        return String(decoding: text.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    /// The key's bytes, to send them to another member in a sealed packet.
    var bytes: [UInt8] { [UInt8](UnsafeRawBufferPointer(start: storage, count: Key.bytesCount)) }

    public static func == (one: Key, other: Key) -> Bool {
        sodium_memcmp(one.storage, other.storage, Key.bytesCount) == 0
    }
}

/// Stores when each key last sealed or opened a packet.
///
/// It is a list because there are few keys, and each packet updates an entry.
struct KeyUses: Sendable {
    private var uses: [(id: UInt32, at: Instant)] = []

    subscript(id: UInt32) -> Instant? { uses.first { $0.id == id }?.at }

    mutating func note(_ id: UInt32, at now: Instant) {
        for index in uses.indices where uses[index].id == id {
            uses[index].at = now
            return
        }
        uses.append((id, now))
    }
}

/// The keys that a node accepts. It seals packets with the first one, the primary key.
public struct Keyring: Sendable, Equatable {
    /// The greatest number of keys: two for a rotation, and some spare ones that operators have not
    /// removed yet.
    public static let keysMax = 8

    /// The reason why a keyring rejects a change.
    public enum Refusal: Error, Equatable {
        case unknownKey
        case isPrimary
        case full
        /// The key was revoked.
        case revoked
    }

    /// Never empty. The first key is the primary.
    public internal(set) var keys: [Key]
    /// Removed keys that may still open seat tokens, in the order of removal.
    public internal(set) var retired: [RetiredKey] = []
    /// Counts the changes of the primary key. Of two keyrings, the one with the greater generation
    /// is newer.
    public private(set) var generation: UInt32
    /// A key file or another member may contain any generation. This limit ensures that it can
    /// still be increased.
    private static let generationMax = UInt32(Int32.max)

    public init(primary: Key, accepted: [Key] = [], generation: UInt32 = 0) {
        keys = [primary]
        self.generation = min(generation, Keyring.generationMax)
        for key in accepted.prefix(Keyring.keysMax - 1) where key != primary { keys.append(key) }
    }

    public var primary: Key { keys[0] }

    public func key(_ id: UInt32) -> Key? {
        // A loop instead of `first(where:)`, so that packets of unknown senders cause no
        // allocation.
        for key in keys where key.id == id { return key }
        return nil
    }

    /// Adds an accepted key. Returns false if the key is in the keyring already.
    public mutating func install(_ key: Key) throws(Refusal) -> Bool {
        guard self.key(key.id) == nil else { return false }
        guard !isRevoked(key.id) else { throw .revoked }
        guard keys.count < Keyring.keysMax else { throw .full }
        retired.removeAll { $0.id == key.id }
        keys.append(key)
        return true
    }

    /// Makes an accepted key the primary. `generation` is the one that all members of the cluster
    /// change to.
    public mutating func use(_ id: UInt32, generation: UInt32) throws(Refusal) {
        guard let index = keys.firstIndex(where: { $0.id == id }) else { throw .unknownKey }
        keys.swapAt(0, index)
        self.generation = max(self.generation, min(generation, Keyring.generationMax))
    }

    public mutating func remove(_ id: UInt32) throws(Refusal) {
        guard primary.id != id else { throw .isPrimary }
        guard let index = keys.firstIndex(where: { $0.id == id }) else { throw .unknownKey }
        keys.remove(at: index)
    }
}
