internal import COpenSSL
internal import Glibc

/// A TLS client on a blocking socket, for commands that have no event loop.
package enum BlockingTLS {
    /// Sends a request and reads until the server closes the connection. It accepts any
    /// certificate, so the request may contain a secret only if the socket is on loopback.
    package static func exchange(
        _ request: [UInt8], on socket: CInt, bytesMax: Int
    ) throws(TLSError) -> [UInt8] {
        let context = try TLSContext.client(verifies: false)
        ErrorQueue.clear()
        guard let ssl = SSL_new(context.pointer) else { throw .setUp(ErrorQueue.drain()) }
        defer { SSL_free(ssl) }
        // OpenSSL writes to the socket without MSG_NOSIGNAL.
        let handler = signal(SIGPIPE, SIG_IGN)
        defer { signal(SIGPIPE, handler) }
        guard SSL_set_fd(ssl, socket) == 1, SSL_connect(ssl) == 1 else {
            throw .handshake(ErrorQueue.drain())
        }
        var count = 0
        guard SSL_write_ex(ssl, request, request.count, &count) == 1 else {
            throw .connection(ErrorQueue.drain())
        }
        var response: [UInt8] = []
        // The largest TLS record.
        var part = [UInt8](repeating: 0, count: 16 << 10)
        while SSL_read_ex(ssl, &part, part.count, &count) == 1 {
            response += part[..<count]
            guard response.count <= bytesMax else { throw .connection("the response is too long") }
        }
        switch SSL_get_error(ssl, 0) {
        case SSL_ERROR_ZERO_RETURN: return response
        case SSL_ERROR_WANT_READ: throw .connection("the response timed out")
        default: throw .connection(ErrorQueue.drain())
        }
    }
}
