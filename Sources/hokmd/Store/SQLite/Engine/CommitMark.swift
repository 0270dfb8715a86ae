internal import Platform
internal import SystemPackage

/// The number of a database's latest commit, in the file `NAME-commit` beside it.
///
/// SQLite takes a damaged frame of the write-ahead log for an interrupted write, and silently drops
/// it with all later ones. Only a record outside of the log shows that they were committed. The mark
/// is written after the commit and is not synced with it, so it may be behind, but never ahead.
///
/// The file has the number and its complement, 8 bytes each, little-endian.
package final class CommitMark {
    package static let ending = "-commit"

    private let path: String
    private var file: File?
    private var isSynced = true

    package init(of database: DatabaseFiles) { path = database.path + Self.ending }

    deinit { file?.close() }

    /// 0 if there is no valid mark.
    package var stored: UInt64 {
        guard let bytes = try? File.read(path, bytesMax: 16), bytes.count == 16 else { return 0 }
        let (number, complement) = bytes.withUnsafeBytes {
            $0.loadUnaligned(as: (UInt64, UInt64).self)
        }
        return number == ~complement ? number.littleEndian : 0
    }

    /// A failure leaves an earlier mark, which is still true.
    package func record(_ number: UInt64) {
        file = file ?? (try? File(path, .writeOnly, .create))
        let bytes = [number, ~number].map(\.littleEndian).withUnsafeBytes { [UInt8]($0) }
        try? file?.write(bytes, at: 0)
        isSynced = false
    }

    /// Makes the mark outlive a power cut.
    package func sync() {
        if !isSynced { isSynced = (try? file?.sync()) != nil }
    }
}
