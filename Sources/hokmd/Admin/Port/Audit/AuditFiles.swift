internal import Glibc
package import JSON
internal import Platform

/// The files of one audit log: the current `FILE`, and older ones beside it.
package struct AuditFiles {
    package let path: String

    package init(_ path: String) {
        self.path = path
    }

    /// The older files, in the order in which they were written: those that the node rotated, as
    /// `FILE.NUMBER`, and those that logrotate(8) or an operator renamed, as `FILE.1` or
    /// `FILE-20261224`.
    package var rotated: [String] {
        siblings.filter(isNumbered).compactMap { file in
            Self.firstSequence(of: file).map { (file, $0) }
        }.sorted { $0.1 < $1.1 }.map(\.0)
    }

    /// Compressed files beside the log that look like older parts of it.
    package var compressed: [String] {
        siblings.filter { Self.isCompressed(Self.part(of: $0, from: 0, bytesMax: 4)) }.sorted()
    }

    /// The older files that the node rotated itself, by the number of their last entry, ascending.
    var numbers: [UInt64] {
        siblings.compactMap { file in
            guard let number = UInt64(file.dropFirst(path.count + 1)),
                Self.lastSequence(of: file) == number
            else { return nil }
            return number
        }.sorted()
    }

    /// Whether only digits, `-` and `.` follow the log's name. A copy under another name would
    /// duplicate its entries.
    private func isNumbered(_ file: String) -> Bool {
        file.utf8.dropFirst(path.utf8.count).allSatisfy { byte in
            (48...57).contains(byte) || byte == UInt8(ascii: "-") || byte == UInt8(ascii: ".")
        }
    }

    /// Files whose names begin with the log's name, without the head file and the key file.
    private var siblings: [String] {
        let name = path.split(separator: "/", omittingEmptySubsequences: false).last ?? ""
        return ((try? Folder.names(in: Folder.containing(path))) ?? [])
            .filter { $0.hasPrefix("\(name).") || $0.hasPrefix("\(name)-") }
            .filter { !Self.isCompanion($0) }.map { path + $0.dropFirst(name.count) }
    }

    /// Whether a file is the head or the key of a log, and holds no entries.
    package static func isCompanion(_ file: String) -> Bool {
        file.hasSuffix(".head") || file.hasSuffix(".key")
    }

    /// Whether the bytes begin like a file of gzip, xz, bzip2 or zstd.
    package static func isCompressed(_ bytes: [UInt8]) -> Bool {
        let magics: [[UInt8]] = [
            [0x1F, 0x8B], [0xFD, 0x37, 0x7A, 0x58], Array("BZh".utf8), [0x28, 0xB5, 0x2F, 0xFD],
        ]
        return magics.contains { bytes.starts(with: $0) }
    }

    /// The number of the first readable entry. It determines the file's position among the others.
    package static func firstSequence(in bytes: [UInt8]) -> UInt64? {
        var rest = bytes[...]
        while let end = rest.firstIndex(of: 0x0A) {
            if let number = sequence(of: Array(rest[..<end])) { return number }
            rest = rest[(end + 1)...]
        }
        return nil
    }

    private static func firstSequence(of file: String) -> UInt64? {
        firstSequence(in: part(of: file, from: 0, bytesMax: partBytes))
    }

    private static func lastSequence(of file: String) -> UInt64? {
        var about = stat()
        guard stat(file, &about) == 0 else { return nil }
        let end = part(
            of: file, from: max(0, Int(about.st_size) - partBytes), bytesMax: partBytes)
        return end.split(separator: 0x0A).last.flatMap { sequence(of: Array($0)) }
    }

    private static func sequence(of line: [UInt8]) -> UInt64? {
        json(ofLine: line)?["seq"]?.int.flatMap { UInt64(exactly: $0) }
    }

    /// Returns nil for a line that is not JSON, or far too long for an entry.
    package static func json(ofLine line: [UInt8]) -> JSONValue? {
        line.count <= JSONScanner.partBytesMax ? try? JSONValue.parse(line, depthMax: 2) : nil
    }

    /// Longer than any line.
    private static let partBytes = 64 << 10

    private static func part(of path: String, from start: Int, bytesMax: Int) -> [UInt8] {
        guard let file = try? File(path, .readOnly, .nonBlocking) else { return [] }
        defer { file.close() }
        return (try? file.read(from: start, bytesMax: bytesMax)) ?? []
    }

    /// A node begins a new file long before this size.
    package static let bytesMax = 8 * AuditLog.fileBytesMax

    /// The whole content of a file; nil if it can't be read.
    package static func read(_ path: String) -> [UInt8]? {
        try? File.read(path, bytesMax: bytesMax)
    }

    /// The head stored beside the log; nil if there is none.
    package var head: AuditHead? {
        Self.read("\(path).head").flatMap { AuditHead(text: String(decoding: $0, as: UTF8.self)) }
    }
}
