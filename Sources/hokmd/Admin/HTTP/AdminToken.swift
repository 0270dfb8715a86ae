internal import CSodium
internal import Glibc
internal import Text

/// The secret that clients of the admin port must send. The comparison takes constant time.
package struct AdminToken: Sendable {
    /// Only the hash is stored. It also gives both sides of the comparison the same length.
    private let hash: [UInt8]

    package enum FileError: Error, Equatable, CustomStringConvertible {
        case unreadable(String, errno: CInt)
        /// Other users may read or write it.
        case exposed(String)
        /// The file is not one line of 16 to 512 visible ASCII characters.
        case malformed(String)

        package var description: String {
            switch self {
            case .unreadable(let file, let errno):
                "\(file): \(String(cString: strerror(errno)).lowercased())"
            case .exposed(let file):
                "\(file): others may read this secret; chmod 600 \(file)"
            case .malformed(let file):
                "\(file): expected one line of 16 to 512 characters without spaces"
            }
        }
    }

    package init(_ token: String) {
        hash = Self.hash(of: token)
    }

    package init(file path: String) throws(FileError) {
        self.init(try Self.text(ofFile: path))
    }

    func matches(_ given: String) -> Bool {
        let other = Self.hash(of: given)
        return sodium_memcmp(hash, other, hash.count) == 0
    }

    /// Reads the token from a file, for commands that have to send it.
    package static func text(ofFile path: String) throws(FileError) -> String {
        var bytes: [UInt8]
        do throws(PrivateFile.Fault) {
            bytes = try PrivateFile.read(path, bytesMax: bytesMax)
        } catch {
            switch error {
            case .unreadable(let errno): throw .unreadable(path, errno: errno)
            case .exposed: throw .exposed(path)
            }
        }
        bytes = (try? TextDecoder.decode(bytes)) ?? []
        let line = bytes.prefix { $0 != 0x0A }
        guard AdminLimits.tokenBytes.contains(line.count),
            line.allSatisfy({ (0x21...0x7E).contains($0) }),
            bytes.dropFirst(line.count).allSatisfy({ $0 == 0x0A })
        else { throw .malformed(path) }
        return String(decoding: line, as: UTF8.self)
    }

    /// The longest token in UTF-16 with a byte-order mark and CR LF. Longer files fail the length
    /// check.
    private static let bytesMax = 2 * (AdminLimits.tokenBytes.upperBound + 3)

    private static func hash(of token: String) -> [UInt8] {
        var hash = [UInt8](repeating: 0, count: Int(crypto_generichash_BYTES))
        let bytes = Array(token.utf8)
        crypto_generichash(&hash, hash.count, bytes, UInt64(bytes.count), nil, 0)
        return hash
    }
}
