internal import Core

/// The PROXY protocol header with which a proxy names the client, before the client's own bytes.
/// Supports versions 1 and 2 (HAProxy's specification, sections 2.1 and 2.2).
enum ProxyHeader: Equatable {
    /// More bytes are needed to decide.
    case incomplete
    /// The connection begins with the client's own bytes, without a header.
    case absent
    /// A complete header.
    ///
    /// - Parameters:
    ///   - bytes: the length of the header; the client's bytes follow it.
    ///   - source: the client's address; `nil` if the proxy opened the connection for itself, for
    ///     example for a health check, or if the client does not use TCP over IP.
    case present(bytes: Int, source: Address?)
    case malformed

    /// The maximum length of a version 1 line, including its line end.
    private static let lineBytesMax = 107
    /// The maximum length of a version 2 header with its extensions. hokmd uses no extensions, and
    /// common ones are under 100 bytes.
    private static let bytesMax = 2_048
    private static let linePrefix = Array("PROXY ".utf8)
    private static let signature: [UInt8] = [
        0x0D, 0x0A, 0x0D, 0x0A, 0x00, 0x0D, 0x0A, 0x51, 0x55, 0x49, 0x54, 0x0A,
    ]

    /// Parses the start of a connection.
    ///
    /// - Parameter bytes: all bytes received so far.
    static func parse(_ bytes: some Collection<UInt8>) -> ProxyHeader {
        // Fast path: most connections begin with an HTTP method or with TLS.
        guard let first = bytes.first, first == linePrefix[0] || first == signature[0] else {
            return bytes.isEmpty ? .incomplete : .absent
        }
        return parse(Array(bytes))
    }

    private static func parse(_ bytes: [UInt8]) -> ProxyHeader {
        let first = bytes.prefix(signature.count)
        if first.elementsEqual(signature) { return binary(bytes) }
        if signature.starts(with: first) { return .incomplete }
        if bytes.starts(with: linePrefix) { return line(bytes) }
        return linePrefix.starts(with: bytes) ? .incomplete : .absent
    }

    /// Parses version 1: `PROXY TCP4 192.0.2.7 192.0.2.1 56324 443\r\n`.
    private static func line(_ bytes: [UInt8]) -> ProxyHeader {
        let start = bytes.prefix(lineBytesMax)
        guard let end = start.firstIndex(of: 0x0A) else {
            return start.count < lineBytesMax ? .incomplete : .malformed
        }
        guard end > 0, bytes[end - 1] == 0x0D else { return .malformed }
        let text = String(decoding: bytes[..<(end - 1)], as: UTF8.self)
        let fields = text.split(separator: " ", omittingEmptySubsequences: false)
        guard fields.count >= 2 else { return .malformed }
        if fields[1] == "UNKNOWN" { return .present(bytes: end + 1, source: nil) }
        guard fields.count == 6, fields[1] == "TCP4" || fields[1] == "TCP6",
            let port = UInt16(fields[4]), UInt16(fields[5]) != nil,
            let source = Address(host: String(fields[2]), port: port),
            Address(host: String(fields[3]), port: 0) != nil,
            // TCP6 may also carry an IPv4-mapped address.
            fields[1] == "TCP6" || source.isIPv4
        else { return .malformed }
        return .present(bytes: end + 1, source: source)
    }

    /// Parses version 2: 12 bytes of signature, version and command, family, length, addresses.
    private static func binary(_ bytes: [UInt8]) -> ProxyHeader {
        guard bytes.count >= 16 else { return .incomplete }
        let length = Int(bytes[14]) << 8 | Int(bytes[15])
        guard 16 + length <= bytesMax, bytes[12] == 0x20 || bytes[12] == 0x21 else {
            return .malformed
        }
        let isLocal = bytes[12] == 0x20
        let addressBytes = isLocal ? 0 : bytes[13] == 0x11 ? 12 : bytes[13] == 0x21 ? 36 : 0
        guard length >= addressBytes else { return .malformed }
        guard bytes.count >= 16 + length else { return .incomplete }
        func number(_ range: Range<Int>) -> UInt64 {
            bytes[range].reduce(0) { $0 << 8 | UInt64($1) }
        }
        let source: Address? =
            switch addressBytes {
            case 12:
                Address(ipv4: UInt32(number(16..<20)), port: UInt16(number(24..<26)))
            case 36:
                Address(
                    high: number(16..<24), low: number(24..<32), port: UInt16(number(48..<50)))
            default: nil
            }
        return .present(bytes: 16 + length, source: source)
    }
}
