internal import CSodium
internal import Core
internal import Glibc
internal import Platform

/// The secret key that chains the entries of an audit log: 32 bytes in a separate file, so that a
/// change of the cluster's keys does not break the chain. It is kept in locked memory and wiped
/// when it is released.
package final class AuditKey: @unchecked Sendable {
    static let bytesCount = Int(crypto_generichash_KEYBYTES)
    /// Leaves room for notes below the key.
    private static let fileBytesMax = 64 << 10
    // Never written after `init`, so threads may share it.
    private let storage: UnsafeMutableRawPointer

    /// - Parameter path: the key's file, for the error.
    init(bytes: [UInt8], path: String) throws(SecretFileError) {
        precondition(bytes.count == Self.bytesCount, "a key has \(Self.bytesCount) bytes")
        guard sodium_init() >= 0, let storage = sodium_malloc(Self.bytesCount) else {
            throw .inaccessible(path, errno: ENOMEM)
        }
        self.storage = storage
        storage.copyMemory(from: bytes, byteCount: Self.bytesCount)
    }

    deinit { sodium_free(storage) }

    package convenience init(file path: String) throws(SecretFileError) {
        let malformed = SecretFileError.malformed(path, reason: "expected 64 hexadecimal digits")
        var contents: [UInt8]?
        do { contents = try PrivateFile.readText(path, bytesMax: Self.fileBytesMax) } catch {
            guard case .unreadable(let error) = error else { throw malformed }
            throw .inaccessible(path, errno: error.number)
        }
        // `take` leaves a single reference, so that the wiping reaches the bytes and not a copy.
        guard var text = contents.take() else { throw .exposed(path) }
        defer { sodium_memzero(&text, text.count) }
        var bytes = [UInt8](hexDigits: text.drop { $0 <= 0x20 }.prefix { $0 > 0x20 }) ?? []
        defer { sodium_memzero(&bytes, bytes.count) }
        guard bytes.count == Self.bytesCount else { throw malformed }
        try self.init(bytes: bytes, path: path)
    }

    /// Reads the key from a file. If the file does not exist, creates it with a new key, readable
    /// by its owner only.
    package static func ofFile(_ path: String) throws(SecretFileError) -> AuditKey {
        var bytes = [UInt8](repeating: 0, count: bytesCount)
        randombytes_buf(&bytes, bytes.count)
        defer { sodium_memzero(&bytes, bytes.count) }
        var text = bytes.hexDigits
        text[2 * bytesCount] = 0x0A
        defer { sodium_memzero(&text, text.count) }
        do throws(SystemError) {
            try PrivateFile.create(path, text)
        } catch {
            guard error.number == EEXIST else { throw .inaccessible(path, errno: error.number) }
            return try AuditKey(file: path)
        }
        return try AuditKey(bytes: bytes, path: path)
    }

    /// Keyed BLAKE2b, 32 bytes.
    func mac(of bytes: some Collection<UInt8>) -> AuditMAC {
        var mac = [UInt8](repeating: 0, count: AuditMAC.bytesCount)
        let message = Array(bytes)
        crypto_generichash(
            &mac, mac.count, message, UInt64(message.count),
            storage.assumingMemoryBound(to: UInt8.self), Self.bytesCount)
        return AuditMAC(mac)
    }
}

/// The message authentication code of an audit entry. The next entry contains it, which chains the
/// two.
package struct AuditMAC: Equatable, Sendable, CustomStringConvertible {
    static let bytesCount = 32
    private let bytes: [UInt8]

    fileprivate init(_ bytes: [UInt8]) {
        self.bytes = bytes
    }

    /// The previous MAC of the first entry.
    static let none = AuditMAC([UInt8](repeating: 0, count: bytesCount))

    init?(hex: some StringProtocol) {
        // A line with a MAC in upper case is not the line that the node wrote.
        guard let bytes = [UInt8](hexText: hex), bytes.count == Self.bytesCount,
            bytes.hexText == hex
        else { return nil }
        self.bytes = bytes
    }

    package var description: String { bytes.hexText }
}
