import COpenSSL
import Gossip
import Link
import NIOCore
import NIOEmbedded
import Sockets

/// OpenSSL's client, connected in memory to the player port's TLS.
final class OpenSSLClient {
    let ssl: OpaquePointer
    let server = EmbeddedChannel()
    let serverLog = Recorder()
    let handler: TLSHandler
    /// The handshake messages of the type KeyUpdate that the client has received.
    private(set) var keyUpdates = 0

    init(
        _ context: TLSContext, prepare: (OpaquePointer) -> Void = { _ in }
    ) throws {
        let shared = SSL_CTX_new(TLS_method())
        defer { SSL_CTX_free(shared) }
        ssl = SSL_new(shared)
        handler = try TLSHandler(
            context,
            loop: TLSLoop(
                eventLoop: server.eventLoop, logger: quiet))
        SSL_set_bio(ssl, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()))
        SSL_set_ex_data(ssl, 0, Unmanaged.passUnretained(self).toOpaque())
        SSL_set_msg_callback(ssl) { isSent, _, type, message, _, ssl, _ in
            guard isSent == 0, type == 22, message?.load(as: UInt8.self) == 24 else { return }
            Unmanaged<OpenSSLClient>.fromOpaque(SSL_get_ex_data(ssl, 0)).takeUnretainedValue()
                .keyUpdates += 1
        }
        prepare(ssl)
        try server.pipeline.syncOperations.addHandlers([handler, serverLog])
        server.open()
        // The client's last flight stays unsent, so that it arrives together with the first data.
        for _ in 0..<3 where SSL_connect(ssl) != 1 {
            try flush()
            try fetch()
        }
    }

    deinit { SSL_free(ssl) }

    func send(_ text: String, inPiecesOf size: Int = 1 << 16) throws {
        SSL_write(ssl, text, Int32(text.utf8.count))
        try flush(inPiecesOf: size)
    }

    func flush(inPiecesOf size: Int = 1 << 16) throws {
        var piece = [UInt8](repeating: 0, count: size)
        while case let count = Int(BIO_read(SSL_get_wbio(ssl), &piece, Int32(size))), count > 0 {
            try server.writeInbound(ByteBuffer(bytes: piece[..<count]))
        }
    }

    func receive() throws -> String {
        try fetch()
        var (text, piece) = ("", [UInt8](repeating: 0, count: 1 << 14))
        while case let count = Int(SSL_read(ssl, &piece, 1 << 14)), count > 0 {
            text += String(decoding: piece[..<count], as: UTF8.self)
        }
        return text
    }

    private func fetch() throws {
        let bytes = Array(buffer: try server.allOutbound())
        BIO_write(SSL_get_rbio(ssl), bytes, Int32(bytes.count))
    }
}
