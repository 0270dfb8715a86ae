internal import Glibc
internal import Platform
package import StoreMessages
internal import SystemPackage

/// The latest commit of the database that a node has learned of, in its state directory. Every method blocks.
///
/// The file has a `StorePosition` with a checksum, after a byte with their length. It is written after the commit
/// and synced later, so it may be behind, but never ahead. A failure leaves an earlier mark, which is still true.
package final class MarkFile {
    private let path: String
    private var file: File?
    private var written: StorePosition?
    private var isSynced = true

    package init(in folder: String) { path = "\(folder)/database-commit" }

    deinit { file?.close() }

    package var stored: StorePosition? {
        guard let bytes = try? File.read(path, bytesMax: 256), let count = bytes.first else {
            return nil
        }
        return bytes.dropFirst().prefix(Int(count)).withUnsafeBytes {
            try? StorePosition(checked: $0)
        }
    }

    package func record(_ mark: StorePosition?) {
        guard let mark, mark != written else { return }
        file = file ?? (try? File(path, .writeOnly, .create))
        let bytes = mark.checkedBytes
        guard (try? file?.write([UInt8(bytes.count)] + bytes, at: 0)) != nil else { return }
        written = mark
        isSynced = false
    }

    package func sync() {
        if !isSynced { isSynced = (try? file?.sync()) != nil }
    }

    package func remove() { unlink(path) }
}
