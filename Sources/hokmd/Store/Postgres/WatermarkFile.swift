internal import Platform
package import StoreMessages

/// The file in a node's state directory with its watermark: the latest commit of the database that the node knows
/// of. Every method blocks.
///
/// The file has a `StorePosition` with a checksum, after a byte with their length. It may be behind.
package final class WatermarkFile {
    private let file: LaggingFile
    private var written: StorePosition?

    package init(in folder: String) { file = LaggingFile(path: "\(folder)/database-commit") }

    package var stored: StorePosition? {
        guard let bytes = file.read(bytesMax: 256), let count = bytes.first else { return nil }
        return bytes.dropFirst().prefix(Int(count)).withUnsafeBytes {
            try? StorePosition(checked: $0)
        }
    }

    package func record(_ watermark: StorePosition?) {
        guard let watermark, watermark != written else { return }
        let bytes = watermark.checkedBytes
        if file.write([UInt8(bytes.count)] + bytes) { written = watermark }
    }

    package func sync() { file.sync() }

    package func remove() { file.remove() }
}
