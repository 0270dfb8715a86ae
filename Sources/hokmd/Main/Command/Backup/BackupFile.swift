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

    static func isBackup(_ path: String) -> Bool {
        File.content(path, bytesMax: title.utf8.count) == title
    }

    /// Writes to a draft beside the file, and replaces the file only with a whole backup.
    struct Writer {
        private let path, draft: String
        private let file: File
        private var checksum: [UInt8] = []
        private var unsyncedBytes = 0

        /// The node's commits wait while the disk writes what the kernel has gathered of this file.
        private static let unsyncedBytesMax = 256 << 10

        init(_ path: String) throws(SystemError) {
            self.path = path
            draft = "\(path).new.\(UInt64.random(in: 0 ... .max))"
            file = try File(draft, .writeOnly, [.create, .exclusiveCreate])
        }

        mutating func write(_ kind: Chunk, _ payload: [UInt8]) throws(SystemError) {
            if checksum.isEmpty { try file.write(Array("\(title)\(format)\n".utf8)) }
            var writer = WireWriter()
            writer.byte(kind.rawValue)
            writer.fixed(UInt32(payload.count))
            checksum = ShortHash.bytes(of: checksum + writer.bytes + payload)
            try file.write(writer.bytes + payload + checksum)
            unsyncedBytes += payload.count
            guard unsyncedBytes >= Self.unsyncedBytesMax else { return }
            try file.sync()
            unsyncedBytes = 0
        }

        /// - Returns: the size in bytes.
        mutating func finish() throws(SystemError) -> Int {
            try write(.end, [])
            try file.sync()
            try AtomicFile.commit(draft, to: path)
            return try file.size()
        }

        func close() {
            file.close()
            unlink(draft)
        }
    }

    struct Reader {
        private let path: String
        private let file: File
        private var offset: Int
        private var checksum: [UInt8] = []

        /// Copies of a reader share its file, which stays open until the process ends.
        init(_ path: String) throws(Failure) {
            let file = try failing(as: .failed, about: path) { try File(path) }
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

        var damaged: Failure {
            Failure(.failed, "\(path) is damaged or incomplete; use another backup")
        }

        /// Nil after the last chunk.
        mutating func next() throws(Failure) -> (kind: Chunk, payload: [UInt8])? {
            let head = try read(5)
            let payload = try read(head.dropFirst().reversed().reduce(0) { $0 << 8 | Int($1) })
            checksum = ShortHash.bytes(of: checksum + head + payload)
            guard try read(checksum.count) == checksum, let kind = Chunk(rawValue: head[0]) else {
                throw damaged
            }
            return kind == .end ? nil : (kind, payload)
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
