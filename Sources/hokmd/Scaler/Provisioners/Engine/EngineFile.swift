internal import Glibc
internal import NIOPosix
internal import Platform

/// Reads the small files in which engines provide credentials, without blocking an event loop.
enum EngineFile {
    /// The longest tokens have a few KiB.
    private static let bytesMax = 64 << 10

    /// Returns the file's text without white space at its ends.
    static func text(_ path: String) async throws(ProvisionerError) -> String {
        let bytes: [UInt8]
        do {
            bytes = try await NIOThreadPool.singleton.runIfActive {
                try File.readText(path, bytesMax: bytesMax)
            }
        } catch TextFileError.unreadable(let error) {
            throw .failed("cannot read \(path): \(error.text)")
        } catch {
            let reason = error as? TextFileError ?? .unreadable(SystemError(number: ECANCELED))
            throw .failed("cannot read \(path): \(reason)")
        }
        var text = bytes.drop { $0 <= 0x20 }
        while let last = text.last, last <= 0x20 { text.removeLast() }
        return String(decoding: text, as: UTF8.self)
    }
}
