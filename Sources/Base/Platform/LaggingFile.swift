internal import Glibc
internal import SystemPackage

/// A small file that records how far something else has come. Every method blocks.
///
/// It is written after the step that it records, and synced later. So it may be behind, but never
/// ahead. That is why no method throws: a failure leaves an earlier record, which is still true.
package final class LaggingFile {
    private let path: String
    private var file: File?
    private var isSynced = true

    package init(path: String) { self.path = path }

    deinit { file?.close() }

    /// Nil if the file is missing, unreadable or too long.
    package func read(bytesMax: Int) -> [UInt8]? { try? File.read(path, bytesMax: bytesMax) }

    /// Overwrites the start of the file, and returns whether that worked.
    @discardableResult
    package func write(_ bytes: [UInt8]) -> Bool {
        file = file ?? (try? File(path, .writeOnly, .create))
        isSynced = false
        return (try? file?.write(bytes, at: 0)) != nil
    }

    /// Makes the record outlive a power cut.
    package func sync() {
        if !isSynced { isSynced = (try? file?.sync()) != nil }
    }

    package func remove() { unlink(path) }
}
