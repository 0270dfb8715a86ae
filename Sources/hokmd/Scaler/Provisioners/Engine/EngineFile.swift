internal import Glibc
internal import NIOPosix

/// Reads the small files in which engines provide credentials, without blocking an event loop.
enum EngineFile {
    /// The longest tokens have a few KiB.
    private static let bytesMax = 64 << 10

    /// Returns the file's text without white space at its ends.
    static func text(_ path: String) async throws(ProvisionerError) -> String {
        let result = try? await NIOThreadPool.singleton.runIfActive {
            (bytes: ProcFile.read(path, bytesMax: bytesMax + 1), code: errno)
        }
        guard let bytes = result?.bytes else {
            throw .failed(
                "cannot read \(path): \(String(cString: strerror(result?.code ?? ECANCELED)))")
        }
        guard bytes.count <= bytesMax else {
            throw .failed("\(path) is larger than \(bytesMax) bytes")
        }
        var text = bytes.drop { $0 <= 0x20 }
        while let last = text.last, last <= 0x20 { text.removeLast() }
        return String(decoding: text, as: UTF8.self)
    }
}
