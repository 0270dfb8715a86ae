internal import Glibc
internal import Text

extension File {
    /// Reads a user's text file, and returns it as `TextDecoder` does. It leaves no other copy in
    /// memory, so the caller can wipe a secret.
    package static func readText(_ path: String, bytesMax: Int) throws(TextFileError) -> [UInt8] {
        var bytes: [UInt8]
        do { bytes = try read(path, bytesMax: bytesMax + 1) } catch { throw .unreadable(error) }
        try decode(&bytes, bytesMax: bytesMax)
        return bytes
    }
}

extension PrivateFile {
    /// Like `File.readText`, but returns nil if other users have access to the file.
    package static func readText(_ path: String, bytesMax: Int) throws(TextFileError) -> [UInt8]? {
        var found: [UInt8]?
        do { found = try read(path, bytesMax: bytesMax + 1) } catch { throw .unreadable(error) }
        // `take` leaves a single reference, so that the wiping reaches the bytes and not a copy.
        guard var bytes = found.take() else { return nil }
        try decode(&bytes, bytesMax: bytesMax)
        return bytes
    }
}

private func decode(_ bytes: inout [UInt8], bytesMax: Int) throws(TextFileError) {
    func wipe(_ secret: inout [UInt8]) { explicit_bzero(&secret, secret.count) }
    var text: [UInt8] = []
    defer {
        wipe(&bytes)
        bytes = text
    }
    guard bytes.count <= bytesMax else { throw .tooLarge(bytesMax: bytesMax) }
    do throws(TextError) {
        text = try TextDecoder.decode(bytes, wipe: wipe)
    } catch { throw .undecodable(error.description) }
}

/// Why a text file can't be read. Its description follows the file's name.
package enum TextFileError: Error, Equatable, CustomStringConvertible {
    case unreadable(SystemError)
    case tooLarge(bytesMax: Int)
    /// Has the line, the column and the cause.
    case undecodable(String)

    package var description: String {
        switch self {
        case .unreadable(let error): error.description
        case .tooLarge(let bytes) where bytes >= 1 << 20:
            "the file is larger than \(bytes >> 20) MiB"
        case .tooLarge(let bytes): "the file is larger than \(bytes >> 10) KiB"
        case .undecodable(let reason): "line \(reason)"
        }
    }
}

extension File {
    /// The start of a file as text; empty if it can't be read.
    package static func content(_ path: String, bytesMax: Int = 64 << 10) -> String {
        String(decoding: (try? File.read(path, bytesMax: bytesMax)) ?? [], as: UTF8.self)
    }
}
