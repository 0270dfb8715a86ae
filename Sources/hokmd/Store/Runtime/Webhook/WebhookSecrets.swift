internal import CSodium
internal import Core
internal import Platform

/// The secrets that sign webhooks, by the Standard Webhooks specification 1.0.0. There are several
/// while the site changes its secret.
// `@unchecked` is safe: only `init` and `deinit` change the properties.
package final class WebhookSecrets: @unchecked Sendable {
    /// Names the file and the line, and never quotes it.
    package struct FileError: Error, Equatable, CustomStringConvertible {
        package let description: String
    }

    /// For each secret, the state of an HMAC that has not received any data.
    private var keys: [crypto_auth_hmacsha256_state] = []

    /// The value of the header `Authorization`, for a site behind a proxy that asks for one.
    private(set) var authorization: String?

    private static let prefix = "whsec_".utf8
    /// The sizes in bytes that the specification allows.
    private static let sizes = 24...64
    /// Each adds 48 bytes to a header.
    private static let countMax = 8
    private static let fileBytesMax = 16 << 10

    /// Reads a file with one secret in each line. Empty lines and comments with `#` are skipped.
    ///
    /// - Parameters:
    ///   - path: names the file in errors.
    ///   - authorization: a result of `headerValue`.
    package init(_ text: [UInt8], path: String, authorization: String? = nil) throws(FileError) {
        func fault(_ reason: String) -> FileError { FileError(description: "\(path): \(reason)") }
        self.authorization = authorization
        // Growing would leave copies of the keys behind.
        keys.reserveCapacity(Self.countMax)
        let lines = text.split(separator: 0x0a, omittingEmptySubsequences: false)
        for (number, line) in zip(1..., lines.map { $0.drop { $0 <= 0x20 } })
        where !line.isEmpty && line.first != UInt8(ascii: "#") {
            guard keys.count < Self.countMax else {
                throw fault("the file has more than \(Self.countMax) secrets")
            }
            guard line.starts(with: Self.prefix), add(line.dropFirst(Self.prefix.count)) else {
                throw fault(
                    "line \(number): expected whsec_ and the base64 of "
                        + "\(Self.sizes.lowerBound) to \(Self.sizes.upperBound) bytes")
            }
        }
        guard !keys.isEmpty else { throw fault("the file has no secret") }
    }

    /// Reads a file that only its owner may read, which blocks.
    package static func read(_ path: String) throws(FileError) -> [UInt8] {
        var bytes: [UInt8]?
        do { bytes = try PrivateFile.readText(path, bytesMax: fileBytesMax) } catch {
            throw FileError(description: "\(path): cannot read the file: \(error)")
        }
        guard let text = bytes.take() else {
            throw FileError(
                description:
                    "\(path): other users have access to the file; run \(PrivateFile.remedy(for: path))"
            )
        }
        return text
    }

    /// Reads a file with the value of the header `Authorization`.
    package static func headerValue(_ text: [UInt8], path: String) throws(FileError) -> String {
        let words = text.split { $0 <= 0x20 }
        // A line that was copied with the header's name means the same.
        let skipped = words.first?.last == UInt8(ascii: ":") ? 1 : 0
        let value = Array(words.dropFirst(skipped).joined(separator: [0x20]))
        guard !value.isEmpty, value.allSatisfy({ $0 < 0x7F }) else {
            throw FileError(
                description: "\(path): expected the value of a header, as in Bearer TOKEN")
        }
        return String(decoding: value, as: UTF8.self)
    }

    deinit { keys.withUnsafeMutableBytes { sodium_memzero($0.baseAddress, $0.count) } }

    private func add(_ text: ArraySlice<UInt8>) -> Bool {
        var secret = Base64.decode(text, ignoring: " \t") ?? []
        defer { sodium_memzero(&secret, secret.count) }
        guard Self.sizes.contains(secret.count) else { return false }
        keys.append(crypto_auth_hmacsha256_state())
        crypto_auth_hmacsha256_init(&keys[keys.count - 1], secret, secret.count)
        return true
    }

    /// The value of the header `webhook-signature`.
    func signatures(id: String, timestamp: Int64, body: [UInt8]) -> String {
        let content = Array("\(id).\(timestamp).".utf8) + body
        return keys.map { key in
            // The last call wipes this copy.
            var state = key
            var code = [UInt8](repeating: 0, count: Int(crypto_auth_hmacsha256_BYTES))
            crypto_auth_hmacsha256_update(&state, content, UInt64(content.count))
            crypto_auth_hmacsha256_final(&state, &code)
            return "v1," + Base64.encode(code)
        }.joined(separator: " ")
    }

    func hasSameKeys(as other: WebhookSecrets) -> Bool {
        authorization == other.authorization
            && signatures(id: "", timestamp: 0, body: [])
                == other.signatures(id: "", timestamp: 0, body: [])
    }
}
