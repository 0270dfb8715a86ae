import COpenSSL
import Core
import Glibc
import Keys
internal import Link
import Logging
package import NIOCore
package import Sockets

/// OpenSSL's client, connected to a player's `StreamSocket` that echoes. The caller decides how the
/// client's bytes are cut into reads.
package final class OpenSSLPeer {
    package enum Kind: CaseIterable, Sendable {
        case aes128, aes256, chacha20, tls12

        fileprivate var suite: String {
            switch self {
            case .aes128, .tls12: "TLS_AES_128_GCM_SHA256"
            case .aes256: "TLS_AES_256_GCM_SHA384"
            case .chacha20: "TLS_CHACHA20_POLY1305_SHA256"
            }
        }
    }

    /// What the client has sent and the server has not read yet.
    package var wire = ByteBuffer()
    /// The plaintext that the server has received, and that the client has received.
    package private(set) var accepted = ByteBuffer()
    package private(set) var echoed = ByteBuffer()
    package let socket: StreamSocket

    private let ssl: OpaquePointer?
    private let descriptor: CInt
    private let channel: OpeningChannel

    private static let loop = SocketLoop()
    private static let clientContext = Shared(pointer: SSL_CTX_new(TLS_method()))
    private static let serverContext = Result { try makeServerContext() }

    // `@unchecked` is safe: the context never changes.
    private struct Shared: @unchecked Sendable {
        let pointer: OpaquePointer?
    }

    /// Runs `body` in one task of an event loop. In TLS 1.3, the end of the client's handshake is
    /// still in `wire`.
    package static func connect<Value: Sendable>(
        _ kind: Kind, limits: TLSLimits = TLSLimits(),
        _ body: @escaping @Sendable (OpenSSLPeer) throws -> Value
    ) throws -> Value {
        let value = try loop.submit {
            let peer = try OpenSSLPeer(kind, limits: limits)
            defer { peer.socket.close() }
            return try body(peer)
        }.wait()
        // The socket releases its reader in a later task.
        try loop.submit {}.wait()
        return value
    }

    private init(_ kind: Kind, limits: TLSLimits) throws {
        var ends: [CInt] = [0, 0]
        let type = SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue
        guard socketpair(AF_UNIX, CInt(type), 0, &ends) == 0 else {
            throw IOError(errnoCode: errno, reason: "socketpair")
        }
        // With a small buffer, the kernel refuses a part of a long echo.
        var bytes: CInt = 4_096
        setsockopt(ends[0], SOL_SOCKET, SO_SNDBUF, &bytes, socklen_t(MemoryLayout<CInt>.size))
        descriptor = ends[1]
        socket = try StreamSocket(ends[0], on: Self.loop)
        channel = OpeningChannel(socket, peer: try SocketAddress(ipAddress: "127.0.0.1", port: 1))
        var limits = limits
        // The timer runs after this task, and must not keep the `TLSLoop` for long.
        limits.handshakeTimeMax = .zero
        let tls = TLSLoop(
            eventLoop: Self.loop, limits: limits,
            logger: Logger(label: "fuzz") { _ in SwiftLogNoOpLogHandler() })
        tls.budget.workMax = .seconds(3_600)
        ssl = SSL_new(Self.clientContext.pointer)
        SSL_set_bio(ssl, BIO_new_socket(descriptor, BIO_NOCLOSE), BIO_new(BIO_s_mem()))
        SSL_set_ciphersuites(ssl, kind.suite)
        if kind == .tls12 {
            SSL_ctrl(ssl, SSL_CTRL_SET_MAX_PROTO_VERSION, Int(TLS1_2_VERSION), nil)
        }
        try channel.pipeline.syncOperations.addHandler(
            TLSHandler(Self.serverContext.get(), loop: tls))
        for _ in 0..<3 where call(SSL_connect) != 1 { deliver() }
        precondition(SSL_is_init_finished(ssl) == 1, "the handshake failed")
    }

    deinit {
        SSL_free(ssl)
        close(descriptor)
    }

    /// Makes a context with a new self-signed certificate.
    private static func makeServerContext() throws -> TLSContext {
        var name = Array("/tmp/hokmd-fuzz-XXXXXX".utf8CString)
        let descriptor = mkstemp(&name)
        guard descriptor >= 0, let clusterKey = Key.generate() else {
            throw IOError(errnoCode: errno, reason: "making a certificate")
        }
        defer { unlink(name) }
        let seed = [UInt8](repeating: 1, count: 32)
        let key = EVP_PKEY_new_raw_private_key(NID_ED25519, nil, seed, seed.count)
        let certificate = X509_new()
        let file = BIO_new_fd(descriptor, BIO_CLOSE)
        X509_gmtime_adj(X509_getm_notBefore(certificate), 0)
        X509_gmtime_adj(X509_getm_notAfter(certificate), 0)
        X509_set_pubkey(certificate, key)
        X509_sign(certificate, key, nil)
        PEM_write_bio_X509(file, certificate)
        PEM_write_bio_PrivateKey(file, key, nil, nil, 0, nil, nil)
        BIO_free(file)
        X509_free(certificate)
        EVP_PKEY_free(key)
        let path = String(decoding: name.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self)
        return try .players(
            certificates: [CertificateFiles(certificate: path, key: path)],
            tickets: TicketKeys(keyring: Keyring(primary: clusterKey), day: 0))
    }
}

// MARK: - The client

extension OpenSSLPeer {
    /// Calls OpenSSL, and appends to `wire` what it sends.
    @discardableResult
    private func call(_ function: (OpaquePointer?) -> CInt) -> CInt {
        ERR_clear_error()
        let result = function(ssl)
        let count = BIO_ctrl_pending(SSL_get_wbio(ssl))
        wire.writeWithUnsafeMutableBytes(minimumWritableBytes: count) {
            max(0, Int(BIO_read(SSL_get_wbio(ssl), $0.baseAddress, CInt(count))))
        }
        return result
    }

    /// Sends up to 16 KiB as one record.
    package func send(_ data: ByteBuffer) {
        data.withUnsafeReadableBytes { bytes in
            _ = call { SSL_write($0, bytes.baseAddress, CInt(bytes.count)) }
        }
    }

    /// Sends a KeyUpdate before the next data. TLS 1.2 has none.
    package func updateKey(asksForUpdate: Bool) {
        let type = asksForUpdate ? SSL_KEY_UPDATE_REQUESTED : SSL_KEY_UPDATE_NOT_REQUESTED
        call { SSL_key_update($0, type) }
    }

    /// Pads the following records of TLS 1.3 to a multiple of this size.
    package func pad(to bytes: Int) {
        SSL_set_block_padding(ssl, bytes)
        // Newer versions of OpenSSL apply the setting with the next key.
        updateKey(asksForUpdate: false)
    }

    package func renegotiate() {
        call(SSL_renegotiate)
        call(SSL_do_handshake)
    }

    package func sendCloseNotify() { call(SSL_shutdown) }

    package var hasReceivedCloseNotify: Bool { SSL_get_shutdown(ssl) & SSL_RECEIVED_SHUTDOWN != 0 }

    /// Decrypts all that the server has written.
    package func receive() {
        while true {
            let unsent = socket.unsentBytes
            socket.handle(.writable)
            let count = echoed.writeWithUnsafeMutableBytes(minimumWritableBytes: 16 << 10) { room in
                max(0, Int(call { SSL_read($0, room.baseAddress, 16 << 10) }))
            }
            guard count == 0 else { continue }
            // A read without data has emptied the kernel's buffer, which then takes more.
            guard unsent > 0, SSL_get_error(ssl, -1) == SSL_ERROR_WANT_READ else { return }
        }
    }
}

// MARK: - The server

extension OpenSSLPeer: StreamReader {
    /// Lets the server read the first bytes of `wire`. Each read has memory of exactly its size, so
    /// that AddressSanitizer notices an access beyond it.
    package func deliver(_ count: Int = .max) {
        var rest = min(count, wire.readableBytes)
        while rest > 0, let piece = wire.readSlice(length: min(rest, 64 << 10)) {
            rest -= piece.readableBytes
            let bytes = UnsafeMutableRawBufferPointer.allocate(
                byteCount: piece.readableBytes, alignment: 1)
            defer { bytes.deallocate() }
            piece.withUnsafeReadableBytes { bytes.copyMemory(from: $0) }
            if !socket.isClosed { socket.process(UnsafeRawBufferPointer(bytes)) }
        }
    }

    /// Drops NIO's pipeline, as the upgrade to WebSocket does. The handshake must be delivered.
    package func upgrade() { channel.detach { $0.reader = self } }

    package func received(_ bytes: UnsafeRawBufferPointer) {
        accepted.writeBytes(bytes)
        socket.write(ByteBuffer(bytes: bytes))
    }

    package func unsentBytesFell() {}

    package func closed(_ error: (any Error)?) {}
}
