internal import COpenSSL

/// An error of a TLS connection, with OpenSSL's reason if there is one.
public enum TLSError: Error, Equatable, Sendable, CustomStringConvertible {
    /// OpenSSL rejected a setting.
    case setUp(String)
    /// A certificate or its key cannot be loaded.
    case certificate(file: String, reason: String)
    case handshake(String)
    /// The peer violated the protocol after the handshake.
    case connection(String)
    /// The handshake was not completed in time.
    case handshakeTimeout
    /// The peer sent more bytes than a handshake needs.
    case handshakeTooLong
    /// The peer disconnected during the handshake.
    case endedInHandshake
    /// There were too many handshakes at one time, and this was the oldest.
    case tooManyHandshakes
    /// More data was written during the handshake than may be queued.
    case queueFull
    /// The peer does not have the cluster's key.
    case unauthenticated

    public var description: String {
        switch self {
        case .setUp(let reason): "tls cannot be set up: \(reason)"
        case .certificate(let file, let reason): "\(file): \(reason)"
        case .handshake(let reason): "tls handshake failed: \(reason)"
        case .connection(let reason): "tls failed: \(reason)"
        case .handshakeTimeout: "tls handshake timed out"
        case .handshakeTooLong: "tls handshake is too long"
        case .endedInHandshake: "the peer disconnected during the tls handshake"
        case .tooManyHandshakes: "too many tls handshakes at one time"
        case .queueFull: "too much was written before the end of the tls handshake"
        case .unauthenticated: "the peer does not know the cluster's key"
        }
    }
}

/// Access to OpenSSL's error queue.
///
/// The queue belongs to the thread, not to a connection. An old entry would be taken for an error
/// of the next call, so the queue must be cleared before each call and emptied after an error.
enum ErrorQueue {
    /// The number of errors that are included in the text. Further ones repeat the first.
    private static let reasonsMax = 4

    /// `ERR_clear_error` alone would touch all 16 entries of an empty queue.
    static func clear() {
        if ERR_peek_error() != 0 { ERR_clear_error() }
    }

    /// Returns the errors as text, beginning with the first cause, and empties the queue.
    static func drain() -> String {
        var reasons: [String] = []
        while true {
            let code = ERR_get_error()
            guard code != 0 else { break }
            let text = text(of: code)
            if reasons.count < reasonsMax, !reasons.contains(text) { reasons.append(text) }
        }
        return reasons.isEmpty ? "no reason given" : reasons.joined(separator: "; ")
    }

    /// Returns the last part of a text such as `error:0A000086:SSL routines::certificate verify
    /// failed`.
    private static func text(of code: UInt) -> String {
        var text = [CChar](repeating: 0, count: 256)
        ERR_error_string_n(code, &text, text.count)
        let whole = String(
            decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
        let parts = whole.split(separator: ":", maxSplits: 4, omittingEmptySubsequences: false)
        return parts.count == 5 ? String(parts[4]) : whole
    }
}
