internal import Platform

/// The number of a database's latest commit, in the file `NAME-commit` beside it.
///
/// SQLite takes a damaged frame of the write-ahead log for an interrupted write, and silently drops
/// it with all later ones. Only a record outside of the log shows that they were committed. The counter
/// is written after the commit and is not synced with it, so it may be behind, but never ahead.
///
/// The file has the number and its complement, 8 bytes each, little-endian.
package final class CommitCounter {
    package static let ending = "-commit"

    private let file: LaggingFile

    package init(of database: DatabaseFiles) {
        file = LaggingFile(path: database.path + Self.ending)
    }

    /// 0 if there is no valid counter.
    package var stored: UInt64 {
        guard let bytes = file.read(bytesMax: 16), bytes.count == 16 else { return 0 }
        let (number, complement) = bytes.withUnsafeBytes {
            $0.loadUnaligned(as: (UInt64, UInt64).self)
        }
        return number == ~complement ? number.littleEndian : 0
    }

    package func record(_ number: UInt64) {
        file.write([number, ~number].map(\.littleEndian).withUnsafeBytes { [UInt8]($0) })
    }

    package func sync() { file.sync() }
}
