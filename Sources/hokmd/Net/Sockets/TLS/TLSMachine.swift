internal import COpenSSL
internal import NIOCore

/// The TLS state of one connection, with buffers instead of a socket.
///
/// The caller passes ciphertext in and takes ciphertext out; the type makes no calls to NIO's
/// channels. Each OpenSSL call is preceded by `ERR_clear_error` and followed by `SSL_get_error`.
final class TLSMachine {
    let context: TLSContext
    /// The ciphertext for the peer. The caller must take it after each call. It may store an empty
    /// buffer here before a call, so that its memory is reused.
    var output = ByteBuffer()
    /// The ID of the cluster key that the handshake named. Valid only after the handshake.
    var keyID: UInt32?

    /// Set by `limitRecords`. The caller settles it when `read` wants input.
    var allowance: RecordAllowance?

    private let ssl: OpaquePointer
    private var input = ByteBuffer()
    /// The received bytes after `input`, during a call of `lend`.
    private var lent = UnsafeRawBufferPointer(start: nil, count: 0)
    private var isInputEnded = false
    private var identity: UnsafeMutableBufferPointer<UInt8>?

    enum Step: Equatable {
        case done(TLSHandshakeDone)
        case wantsInput
        case failed(TLSError)
    }

    /// - Parameter serverName: for clients, the name or address that the server's certificate must
    ///   be valid for.
    init(_ context: TLSContext, serverName: String? = nil) throws(TLSError) {
        self.context = context
        ErrorQueue.clear()
        guard let ssl = SSL_new(context.pointer) else { throw .setUp(ErrorQueue.drain()) }
        self.ssl = ssl
        guard let bio = BIO_new(BufferBIO.method.pointer) else {
            throw .setUp(ErrorQueue.drain())
        }
        BIO_set_data(bio, Unmanaged.passUnretained(self).toOpaque())
        BIO_set_init(bio, 1)
        SSL_set_bio(ssl, bio, bio)
        SSL_set_ex_data(ssl, 0, Unmanaged.passUnretained(self).toOpaque())
        switch context.role {
        case .players, .accepting: SSL_set_accept_state(ssl)
        case .dialling, .client: SSL_set_connect_state(ssl)
        }
        if let serverName { try expect(serverName) }
    }

    /// Sets the name that the certificate must be valid for. An IP address is compared with the
    /// certificate's addresses and is not sent to the server (RFC 6066, section 3).
    private func expect(_ name: String) throws(TLSError) {
        if X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), name) == 1 { return }
        ErrorQueue.clear()
        guard SSL_set1_host(ssl, name) == 1, hokmd_SSL_set_tlsext_host_name(ssl, name) == 1 else {
            throw .setUp(ErrorQueue.drain())
        }
    }

    deinit {
        SSL_free(ssl)
        identity?.deallocate()
    }

    // MARK: - Inputs

    /// Adds received bytes, which the following calls process.
    func feed(_ bytes: ByteBuffer) {
        allowance?.countReceived(bytes: bytes.readableBytes)
        if input.readableBytes == 0 {
            input = bytes
        } else {
            input.writeImmutableBuffer(bytes)
        }
    }

    /// Adds received bytes without a copy. `body` must read until the machine wants input, or the connection ends.
    func lend(_ bytes: UnsafeRawBufferPointer, during body: () -> Void) {
        allowance?.countReceived(bytes: bytes.count)
        lent = bytes
        body()
        lent = UnsafeRawBufferPointer(start: nil, count: 0)
    }

    /// Marks the end of the peer's data.
    func endInput() { isInputEnded = true }

    /// Continues the handshake.
    func handshake() -> Step {
        ErrorQueue.clear()
        let result = SSL_do_handshake(ssl)
        let code = result == 1 ? SSL_ERROR_NONE : SSL_get_error(ssl, result)
        switch code {
        case SSL_ERROR_NONE: return finished()
        case SSL_ERROR_WANT_READ: return .wantsInput
        default:
            guard !isInputEnded else { return .failed(.endedInHandshake) }
            return .failed(.handshake(ErrorQueue.drain()))
        }
    }

    private func finished() -> Step {
        let isResumed = SSL_session_reused(ssl) == 1
        if context.role.keys != nil {
            // Without a resumed session, the peer has presented a certificate instead of the key,
            // so it is not a node of this cluster.
            guard isResumed, keyID != nil else { return .failed(.unauthenticated) }
        }
        return .done(
            TLSHandshakeDone(
                version: SSL_version(ssl) == TLS1_2_VERSION ? .tls12 : .tls13,
                isResumed: isResumed && keyID == nil, keyID: keyID))
    }

    /// Starts the `allowance` after the handshake, if the peer is a client. Nodes are trusted, and
    /// their acknowledgements are tiny records.
    func limitRecords(_ limits: TLSLimits) {
        guard case .players = context.role else { return }
        allowance = RecordAllowance(debtBytesMax: limits.recordDebtBytesMax)
        SSL_set_msg_callback(ssl, TLSCallbacks.message)
    }

    /// Decrypts one record, or as much of it as fits into `buffer`.
    func read(into buffer: inout ByteBuffer) -> TLSReading {
        let before = buffer.readableBytes
        let reading = decrypt(into: &buffer)
        guard reading == .read else { return reading }
        let count = buffer.readableBytes - before
        if count > 0 { allowance?.countData(bytes: count) } else { allowance?.countControl() }
        return reading
    }

    private func decrypt(into buffer: inout ByteBuffer) -> TLSReading {
        // A call that can only ask for input would allocate OpenSSL's buffer for nothing.
        guard inputBytes > 0 || isInputEnded || SSL_has_pending(ssl) == 1 else {
            return .wantsInput
        }
        var code = SSL_ERROR_NONE
        let outputBytes = output.readableBytes
        _ = buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: 1) { room in
            ErrorQueue.clear()
            let result = SSL_read(ssl, room.baseAddress, Int32(clamping: room.count))
            code = result > 0 ? SSL_ERROR_NONE : SSL_get_error(ssl, result)
            return max(0, Int(result))
        }
        // In TLS 1.2, a read that succeeds writes only the alert that refuses a renegotiation. A
        // peer that went on could fill the memory with alerts that it does not read.
        if output.readableBytes > outputBytes, SSL_version(ssl) == TLS1_2_VERSION,
            code == SSL_ERROR_NONE || code == SSL_ERROR_WANT_READ
        {
            return .failed(.connection("the peer asked for a renegotiation"))
        }
        switch code {
        case SSL_ERROR_NONE: return .read
        case SSL_ERROR_WANT_READ: return .wantsInput
        case SSL_ERROR_ZERO_RETURN: return .ended
        default: return .failed(.connection(ErrorQueue.drain()))
        }
    }

    /// Encrypts all bytes into `output`, in records of at most 16 KiB.
    func write(_ bytes: UnsafeRawBufferPointer) -> TLSError? {
        guard bytes.count > 0 else { return nil }
        ErrorQueue.clear()
        let result = SSL_write(ssl, bytes.baseAddress, Int32(clamping: bytes.count))
        let code = result > 0 ? SSL_ERROR_NONE : SSL_get_error(ssl, result)
        // The output buffer has no size limit, so OpenSSL always writes everything.
        guard code == SSL_ERROR_NONE else { return .connection(ErrorQueue.drain()) }
        return nil
    }

    /// Sends close_notify, after which this side sends nothing more. Call it only after a completed
    /// handshake, and not after an error.
    func shutDown() {
        ErrorQueue.clear()
        _ = SSL_shutdown(ssl)
        ErrorQueue.clear()
    }

    /// Keeps a copy of the identity, because OpenSSL reads it after the callback has returned.
    func keepIdentity(_ bytes: [UInt8]) -> UnsafePointer<UInt8>? {
        identity?.deallocate()
        let copy = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: bytes.count)
        _ = copy.initialize(from: bytes)
        identity = copy
        return UnsafePointer(copy.baseAddress)
    }
}

// MARK: - The BIO

extension TLSMachine {
    /// Copies received ciphertext.
    ///
    /// - Returns: the number of bytes; 0 at the end of the data, -1 if more may arrive.
    fileprivate func copyInput(_ count: Int, into target: UnsafeMutableRawPointer) -> Int {
        if input.readableBytes == 0, let start = lent.baseAddress, !lent.isEmpty {
            let available = min(count, lent.count)
            target.copyMemory(from: start, byteCount: available)
            lent = UnsafeRawBufferPointer(rebasing: lent[available...])
            return available
        }
        let available = min(count, input.readableBytes)
        guard available > 0 else { return isInputEnded ? 0 : -1 }
        input.readWithUnsafeReadableBytes { source in
            if let start = source.baseAddress {
                target.copyMemory(from: start, byteCount: available)
            }
            return available
        }
        // Release the buffer, so that the channel can reuse it for the next read.
        if input.readableBytes == 0 { input = ByteBuffer() }
        return available
    }

    fileprivate var isAtEnd: Bool { isInputEnded && inputBytes == 0 }

    fileprivate var inputBytes: Int { input.readableBytes + lent.count }
}

/// An OpenSSL BIO that uses the buffers of a `TLSMachine`. OpenSSL's memory BIO would keep copies
/// for as long as the connection is open, and its socket BIO would need the socket that NIO uses.
private struct BufferBIO: @unchecked Sendable {
    // `@unchecked` is safe: the value is written once, and all threads only read it.
    let pointer: OpaquePointer?

    static let method = BufferBIO()

    private init() {
        pointer = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "hokmd buffers")
        BIO_meth_set_read(pointer) { bio, target, count in
            guard let bio, let target, let machine = BufferBIO.machine(bio) else { return -1 }
            hokmd_BIO_clear_retry_flags(bio)
            let copied = machine.copyInput(Int(count), into: target)
            if copied < 0 { hokmd_BIO_set_retry_read(bio) }
            return Int32(copied)
        }
        BIO_meth_set_write(pointer) { bio, source, count in
            guard let bio, let source, let machine = BufferBIO.machine(bio) else { return -1 }
            hokmd_BIO_clear_retry_flags(bio)
            machine.output.writeBytes(UnsafeRawBufferPointer(start: source, count: Int(count)))
            return count
        }
        BIO_meth_set_ctrl(pointer) { bio, command, _, _ in
            guard let bio, let machine = BufferBIO.machine(bio) else { return 0 }
            return switch command {
            case BIO_CTRL_FLUSH: 1
            case BIO_CTRL_EOF: machine.isAtEnd ? 1 : 0
            case BIO_CTRL_PENDING: machine.inputBytes
            default: 0
            }
        }
    }

    private static func machine(_ bio: OpaquePointer) -> TLSMachine? {
        guard let object = BIO_get_data(bio) else { return nil }
        return Unmanaged<TLSMachine>.fromOpaque(object).takeUnretainedValue()
    }
}

/// The result of decrypting a record.
package enum TLSReading: Equatable {
    case read
    case wantsInput
    /// The peer sent close_notify, or its transport has ended.
    case ended
    case failed(TLSError)
}

/// The result of a successful handshake.
public struct TLSHandshakeDone: Equatable, Sendable {
    public enum Version: String, Sendable {
        case tls12 = "TLSv1.2"
        case tls13 = "TLSv1.3"
    }

    public var version: Version
    /// Whether a session ticket shortened the handshake.
    public var isResumed: Bool
    /// The ID of the cluster key that both sides used; only for links.
    public var keyID: UInt32?
}
