internal import Core
internal import Glibc
internal import Platform

/// Format 1 of a backup: the line `hokmd backup 1`, and then chunks.
///
///     kind, 1 | length, 4, little-endian | payload | checksum, 16
///
/// Each checksum is the BLAKE2b of the previous one and of its chunk. The first chunk is the manifest, and the
/// last one is empty. So a reader finds any damage, also a missing end.
enum BackupFile {
    enum Chunk: UInt8 {
        /// A `Manifest` as JSON.
        case manifest = 1
        /// An `Item` as JSON, a line feed, and the content.
        case item
        /// A list of `StoreRow`s.
        case rows
        case end
    }

    struct Manifest: Codable {
        var release: String
        /// When the backup began, in RFC 3339.
        var time: String
        var cluster, node: String
        /// The gossip addresses of the other nodes, without launched servers.
        var members: [String]
        /// The paths of the configuration file and of the state directory, if the node has them.
        var configuration, stateFolder: String?
        /// Whether the node is the package's service.
        var isService: Bool
        /// The node's own gossip address, and the file with its keys. Backups of release 0.4.0 lack both.
        var address, keyFile: String?
    }

    /// A file, a folder or a symbolic link. Owners have names, since their numbers differ between machines.
    struct Item: Codable {
        enum Kind: String, Codable { case file, folder, link }

        var kind: Kind
        var path, user, group: String
        var mode: UInt32
        /// The time of change, in seconds since 1970.
        var time: Int
    }

    private static let title = "hokmd backup "
    static let format = 1

    /// The name that stands for standard output or input.
    static let standardStream = "-"

    /// It reads only a regular file, since a pipe would hang or lose these bytes.
    static func isBackup(_ path: String) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
            && File.content(path, bytesMax: title.utf8.count) == title
    }

    struct Writer {
        private var target: BackupTarget
        private var checksum: [UInt8] = []

        init(_ target: BackupTarget) { self.target = target }

        mutating func write(_ kind: Chunk, _ payload: [UInt8]) throws(SystemError) {
            if checksum.isEmpty { try target.write(Array("\(title)\(format)\n".utf8)) }
            var writer = WireWriter()
            writer.byte(kind.rawValue)
            writer.fixed(UInt32(payload.count))
            checksum = ShortHash.bytes(of: checksum + writer.bytes + payload)
            try target.write(writer.bytes + payload + checksum)
        }

        /// - Returns: the size in bytes.
        mutating func finish() throws(SystemError) -> Int {
            try write(.end, [])
            return try target.finish()
        }
    }

    struct Reader {
        private let path: String
        private let file: File
        private var offset: Int
        private var checksum: [UInt8] = []

        /// Longer than a chunk of rows, which is thus read only once.
        private static let pieceBytes = 4 << 20

        /// Copies of a reader share its file, which stays open until the process ends.
        init(_ path: String) throws(Failure) {
            let file = try failing(as: .failed, about: path) { try Self.seekable(path) }
            let start = try failing(as: .failed, about: path) {
                try file.read(from: 0, bytesMax: 32)
            }
            let line = String(decoding: start.prefix { $0 != 0x0A }, as: UTF8.self)
            guard line.hasPrefix(title), let version = Int(line.dropFirst(title.count)) else {
                throw Failure(.failed, "\(path) is no backup of hokmd")
            }
            guard version == format else {
                throw Failure(
                    .failed, "\(path) is the backup of a newer release; install that release")
            }
            self.path = path
            self.file = file
            offset = line.utf8.count + 1
        }

        /// A restore reads twice, so a stream is first copied to a file without a name.
        private static func seekable(_ path: String) throws(SystemError) -> File {
            let source = path == standardStream ? File(descriptor: STDIN_FILENO) : try File(path)
            guard lseek(source.descriptor, 0, SEEK_CUR) < 0 else { return source }
            let folder = EnvironmentVariables.value("TMPDIR") ?? "/var/tmp"
            let name = "\(folder)/hokmd.\(UInt64.random(in: 0 ... .max))"
            let copy = try File(name, .readWrite, [.create, .exclusiveCreate])
            unlink(name)
            while case let bytes = try source.read(bytesMax: 1 << 20), !bytes.isEmpty {
                try copy.write(bytes)
            }
            return copy
        }

        var damaged: Failure {
            Failure(.failed, "\(path) is damaged or incomplete; use another backup")
        }

        /// Nil after the last chunk.
        mutating func next() throws(Failure) -> (kind: Chunk, payload: [UInt8])? {
            let head = try read(5)
            let length = head.dropFirst().reversed().reduce(0) { $0 << 8 | Int($1) }
            if length > Self.pieceBytes { try verify(payloadOf: length, after: head) }
            let payload = try read(length)
            checksum = ShortHash.bytes(of: checksum + head + payload)
            guard try read(checksum.count) == checksum, let kind = Chunk(rawValue: head[0]) else {
                throw damaged
            }
            return kind == .end ? nil : (kind, payload)
        }

        /// Reads a long chunk in pieces, so that a damaged length takes no memory.
        private func verify(payloadOf length: Int, after head: [UInt8]) throws(Failure) {
            var reader = self
            var start: [UInt8]? = checksum + head
            let end = offset + length
            let expected = try ShortHash.bytes(ofPieces: { () throws(Failure) in
                if let start = start.take() { return start }
                return try reader.read(min(Self.pieceBytes, end - reader.offset))
            })
            guard try reader.read(expected.count) == expected else { throw damaged }
        }

        private mutating func read(_ count: Int) throws(Failure) -> [UInt8] {
            guard count <= ((try? file.size()).map({ $0 - offset }) ?? 0) else { throw damaged }
            let bytes = try failing(as: .failed, about: path) {
                try file.read(from: offset, bytesMax: count)
            }
            guard bytes.count == count else { throw damaged }
            offset += count
            return bytes
        }
    }
}

extension BackupFile.Item {
    /// The path to which a link with this content leads.
    func destination(_ content: [UInt8]) -> String {
        let text = String(decoding: content, as: UTF8.self)
        return text.hasPrefix("/") || !path.contains("/") ? text : Folder.containing(path) + text
    }
}
