internal import CSodium

/// The format of the key file: one base64 key per line, the active key first. `#` starts a
/// comment.
///
/// The program itself writes some comments. Version 0.1 ignores all of them except the first kind:
///
///     # generation N
///     # retired ID EXPIRES PART-FOR-SEAT-TOKENS
///     # revoked ID EXPIRES
extension Keyring {
    /// The reason why a key file can't be used.
    public enum FileError: Error, Equatable {
        /// No line contains a key.
        case empty
        /// The line, counted from 1, is not the base64 form of 32 bytes.
        case badKey(line: Int)
        /// More than `keysMax` keys.
        case tooMany
    }

    /// Where a node without a key file keeps its keys.
    public static func developmentFile(in stateDirectory: String) -> String {
        stateDirectory + "/development.key"
    }

    public init(file text: String) throws(FileError) {
        var bytes = Array(text.utf8)
        try self.init(wiping: &bytes)
    }

    /// Parses the content of a key file and overwrites it with zeros, so that no key remains in
    /// memory that may be swapped out.
    public init(wiping bytes: inout [UInt8]) throws(FileError) {
        defer { sodium_memzero(&bytes, bytes.count) }
        // A slice would share the array's storage, and wiping the array would then wipe a copy.
        let ring = bytes.withUnsafeBytes { text -> Result<Keyring, FileError> in
            do throws(FileError) {
                return .success(try Keyring(parsing: text))
            } catch { return .failure(error) }
        }
        self = try ring.get()
    }

    private init(parsing bytes: UnsafeRawBufferPointer) throws(FileError) {
        var keys: [Key] = []
        var generation: UInt32 = 0
        var retired: [RetiredKey] = []
        let lines = bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
        for (index, line) in lines.enumerated() {
            let words = line.split { $0 == 0x20 || $0 == 0x09 || $0 == 0x0D }
            guard let first = words.first else { continue }
            if first.first == UInt8(ascii: "#") {
                if words.count == 3, words[1].elementsEqual("generation".utf8) {
                    generation = UInt32(String(decoding: words[2], as: UTF8.self)) ?? generation
                } else if let key = RetiredKey(comment: words) {
                    retired.append(key)
                }
                continue
            }
            guard words.count == 1, let key = Key(base64: UnsafeRawBufferPointer(rebasing: first))
            else {
                throw .badKey(line: index + 1)
            }
            keys.append(key)
        }
        guard let primary = keys.first else { throw .empty }
        guard keys.count <= Keyring.keysMax else { throw .tooMany }
        self.init(primary: primary, accepted: Array(keys.dropFirst()), generation: generation)
        // The owner has the clock, and removes expired entries later.
        merge(retired, wallClock: 0)
    }

    /// The new content of the file. The caller must write it with mode 0600.
    public var fileText: String {
        "# generation \(generation)\n" + keys.map { $0.base64 + "\n" }.joined()
            + retired.map { $0.comment + "\n" }.joined()
    }
}

extension RetiredKey {
    fileprivate init?(comment words: [Slice<UnsafeRawBufferPointer>]) {
        guard words.count >= 4,
            let id = UInt32(String(decoding: words[2], as: UTF8.self), radix: 16),
            let expires = UInt64(String(decoding: words[3], as: UTF8.self))
        else { return nil }
        if words.count == 4, words[1].elementsEqual("revoked".utf8) {
            self.init(id: id, seatKey: nil, expires: expires)
        } else if words.count == 5, words[1].elementsEqual("retired".utf8),
            let seatKey = Key(base64: UnsafeRawBufferPointer(rebasing: words[4]))
        {
            self.init(id: id, seatKey: seatKey, expires: expires)
        } else {
            return nil
        }
    }

    fileprivate var comment: String {
        let word = isRevoked ? "revoked" : "retired"
        let part = seatKey.map { " " + $0.base64 } ?? ""
        return "# \(word) \(Key.text(of: id)) \(expires)\(part)"
    }
}
