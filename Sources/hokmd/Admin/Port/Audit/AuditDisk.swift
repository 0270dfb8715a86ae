internal import Core
internal import Glibc
internal import Platform

/// An audit log on disk: the current file, `FILE.head` beside it, and older files as `FILE.NUMBER`.
struct AuditDisk: AuditStorage {
    private let path: String
    private var descriptor: CInt
    private var headDescriptor: CInt
    private(set) var bytesCount: Int

    init(path: String) throws(AuditFault) {
        self.path = path
        headDescriptor = Glibc.open("\(path).head", O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard headDescriptor >= 0 else { throw Self.fault("\(path).head") }
        do throws(AuditFault) {
            (descriptor, bytesCount) = try Self.openLog(path)
        } catch {
            close(headDescriptor)
            throw error
        }
    }

    func closeFiles() {
        close(descriptor)
        close(headDescriptor)
    }

    /// The stored head.
    var head: AuditHead? {
        AuditHead(
            text: String(decoding: Self.contents(headDescriptor, bytesMax: 128), as: UTF8.self))
    }

    func change() -> AuditFileChange? {
        var open = stat()
        var there = stat()
        guard fstat(descriptor, &open) == 0 else { return .deleted }
        let isThere =
            stat(path, &there) == 0 && there.st_ino == open.st_ino && there.st_dev == open.st_dev
        guard isThere else { return open.st_nlink == 0 ? .deleted : .moved }
        return Int(open.st_size) < bytesCount ? .emptied : nil
    }

    mutating func reopen() throws(AuditFault) -> Int {
        // The head file may have been moved together with the log.
        let reopened = try AuditDisk(path: path)
        closeFiles()
        self = reopened
        return unfinishedBytes
    }

    /// The number of bytes after the last line feed.
    private var unfinishedBytes: Int {
        var end = bytesCount
        var count = 0
        while end > 0 {
            let part = Self.contents(
                descriptor, from: max(0, end - Self.partBytes), bytesMax: min(end, Self.partBytes))
            guard !part.isEmpty else { break }
            if let feed = part.lastIndex(of: 0x0A) { return count + part.count - feed - 1 }
            end = end - part.count
            count = count + part.count
        }
        return count
    }

    private static let partBytes = 64 << 10

    /// The content of the newest file that is not empty.
    var contents: [UInt8] {
        let current = Self.contents(descriptor, bytesMax: bytesCount)
        guard current.isEmpty, let newest = AuditFiles(path).rotated.last else { return current }
        return AuditFiles.read(newest) ?? []
    }

    mutating func append(_ bytes: [UInt8]) throws(AuditFault) {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else {
                let reason = Self.fault(path).reason
                let torn = bytes.count - rest.count
                // Removes the partial line. In an append-only file this fails, and the partial line
                // stays.
                guard torn > 0, ftruncate(descriptor, off_t(bytesCount)) != 0 else {
                    throw AuditFault(reason)
                }
                bytesCount += torn
                let feed: [UInt8] = [0x0A]
                if write(descriptor, feed, 1) == 1 { bytesCount += 1 }
                throw AuditFault(reason, torn: torn)
            }
            rest = rest.dropFirst(count)
        }
        bytesCount += bytes.count
    }

    mutating func sync() throws(AuditFault) {
        guard fdatasync(descriptor) == 0, fdatasync(headDescriptor) == 0 else {
            throw Self.fault(path)
        }
    }

    mutating func keep(_ head: AuditHead) {
        // The text always has the same length, so that a write replaces the whole line.
        let bytes = Array("\(head.sequence.zeroPadded(to: 20)):\(head.mac)\n".utf8)
        _ = pwrite(headDescriptor, bytes, bytes.count, 0)
    }

    mutating func rotate(last sequence: UInt64) throws(AuditFault) {
        let name = "\(path).\(sequence)"
        // logrotate(8) may have given this name to another file. The log is then rotated after its
        // next entry, which has another number.
        guard access(name, F_OK) != 0 else { return }
        // The file is already renamed if an earlier attempt could not open the next one.
        guard fsync(descriptor) == 0, rename(path, name) == 0 || errno == ENOENT else {
            throw Self.fault(path)
        }
        let old = descriptor
        (descriptor, bytesCount) = try Self.openLog(path)
        close(old)
    }

    func surplus(keeping count: Int) -> [UInt64] { AuditFiles(path).numbers.dropLast(count) }

    func remove(_ files: [UInt64]) {
        // A file that can't be deleted is deleted the next time.
        for number in files { unlink("\(path).\(number)") }
    }

    private static func openLog(_ path: String) throws(AuditFault) -> (CInt, Int) {
        let descriptor = Glibc.open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw fault(path) }
        var about = stat()
        guard fstat(descriptor, &about) == 0 else {
            defer { close(descriptor) }
            throw fault(path)
        }
        return (descriptor, Int(about.st_size))
    }

    private static func contents(
        _ descriptor: CInt, from start: Int = 0, bytesMax: Int
    ) -> [UInt8] {
        (try? File(descriptor: descriptor).read(from: start, bytesMax: bytesMax)) ?? []
    }

    private static func fault(_ path: String) -> AuditFault {
        AuditFault("\(path): \(SystemError.last)")
    }
}
