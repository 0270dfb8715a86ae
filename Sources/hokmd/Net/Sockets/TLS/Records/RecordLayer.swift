internal import Core
package import NIOCore

/// One side of a TLS 1.3 connection after its handshake: data, alerts and KeyUpdate
/// (docs/decisions/network.md#tls-records).
package struct RecordLayer {
    private let cipher: RecordCipher
    private let reading: TrafficKeys
    /// `nil` after an alert was sent or an error was received: no record may follow.
    private var writing: TrafficKeys?
    /// The first bytes of a KeyUpdate that the peer has split over several records.
    private var keyUpdate: [UInt8] = []
    /// Requests are answered before the next data, so a peer that does not read cannot fill a queue.
    private var owesKeyUpdate = false
    private var recordsWithoutData = 0

    /// Below the 2^24.5 records that AES-GCM may protect with one key (RFC 8446, section 5.5).
    package static let recordsPerKeyMax: UInt64 = 1 << 24
    /// Such records in a row cost time, but no rate limit above TLS sees them. OpenSSL allows 32.
    private static let recordsWithoutDataMax = 32
    /// The message's type and length. One byte follows: whether the peer must update too.
    private static let keyUpdateHead: [UInt8] = [24, 0, 0, 1]

    package init(cipher: RecordCipher, reading: TrafficKeys, writing: TrafficKeys) {
        self.cipher = cipher
        self.reading = reading
        self.writing = writing
    }

    /// What a received record means for the connection's user.
    enum Record {
        case data(UnsafeRawBufferPointer)
        case nothing
        case ended
        case failed(TLSError)
    }

    /// Removes the first record from `input` and decrypts it in place. Do not call it again after an
    /// end, a failure or an error.
    ///
    /// - Returns: `nil` if the record is not complete yet.
    /// - Throws: the alert for a peer that broke the protocol; pass it to `end`.
    mutating func open(_ input: inout UnsafeMutableRawBufferPointer) throws(RecordAlert) -> Record?
    {
        guard let (content, bytes) = try cipher.open(&input, keys: reading) else { return nil }
        recordsWithoutData = content == .data && !bytes.isEmpty ? 0 : recordsWithoutData + 1
        guard recordsWithoutData <= Self.recordsWithoutDataMax,
            keyUpdate.isEmpty || content == .handshake
        else { throw .unexpectedMessage }
        switch content {
        case .data: return bytes.isEmpty ? .nothing : .data(bytes)
        case .alert: return try handle(alert: Array(bytes))
        case .handshake:
            try handle(handshake: Array(bytes))
            return .nothing
        }
    }

    /// Does the same with buffers.
    ///
    /// - Parameter output: gets the alert if the peer broke the protocol.
    package mutating func read(
        _ input: inout ByteBuffer, into plaintext: inout ByteBuffer, output: inout ByteBuffer
    ) -> TLSReading {
        guard input.readableBytes > 0 else { return .wantsInput }
        do throws(RecordAlert) {
            return try input.consumeInPlace { rest throws(RecordAlert) in
                switch try open(&rest) {
                case nil: return .wantsInput
                case .ended: return .ended
                case .failed(let error): return .failed(error)
                case .nothing: return .read
                case .data(let bytes):
                    plaintext.writeBytes(bytes)
                    return .read
                }
            }
        } catch {
            end(with: error, output: &output)
            return .failed(.connection(error.reason))
        }
    }

    private mutating func handle(alert: [UInt8]) throws(RecordAlert) -> Record {
        guard alert.count == 2 else { throw alert.isEmpty ? .unexpectedMessage : .decodeError }
        switch RecordAlert(rawValue: alert[1]) {
        case .closeNotify: return .ended
        case .userCanceled: return .nothing
        default:
            writing = nil
            return .failed(.connection("the peer sent alert \(alert[1])"))
        }
    }

    /// The peer may send no other handshake message than KeyUpdate, and it must end its record.
    private mutating func handle(handshake part: [UInt8]) throws(RecordAlert) {
        let head = Self.keyUpdateHead
        keyUpdate += part
        guard !part.isEmpty, keyUpdate[0] == head[0] else { throw .unexpectedMessage }
        guard head.starts(with: keyUpdate.prefix(head.count)) else { throw .decodeError }
        guard keyUpdate.count > head.count else { return }
        guard keyUpdate.count == head.count + 1 else { throw .unexpectedMessage }
        guard keyUpdate[head.count] <= 1 else { throw .illegalParameter }
        if keyUpdate[head.count] == 1 { owesKeyUpdate = true }
        keyUpdate = []
        try reading.update()
    }

    /// Encrypts all bytes into `output`.
    package mutating func write(
        _ bytes: UnsafeRawBufferPointer, output: inout ByteBuffer
    ) throws(RecordAlert) {
        do {
            try seal(bytes, output: &output)
        } catch {
            // The keys may be half updated.
            writing = nil
            throw error
        }
    }

    private mutating func seal(_ bytes: UnsafeRawBufferPointer, output: inout ByteBuffer)
        throws(RecordAlert)
    {
        guard let writing else { throw .closeNotify }
        for start in stride(from: 0, to: bytes.count, by: TLSLoop.recordBytesMax) {
            if owesKeyUpdate || writing.sequence >= Self.recordsPerKeyMax {
                try send(Self.keyUpdateHead + [0], as: .handshake, output: &output)
                try writing.update()
                owesKeyUpdate = false
            }
            let part = UnsafeRawBufferPointer(
                rebasing: bytes[start...].prefix(TLSLoop.recordBytesMax))
            try cipher.seal(part, as: .data, keys: writing, into: &output)
        }
    }

    /// Sends the last record, if that is still possible.
    package mutating func end(with alert: RecordAlert, output: inout ByteBuffer) {
        let level: UInt8 = alert == .closeNotify ? 1 : 2
        try? send([level, alert.rawValue], as: .alert, output: &output)
        writing = nil
    }

    private func send(
        _ message: [UInt8], as content: RecordCipher.Content, output: inout ByteBuffer
    ) throws(RecordAlert) {
        guard let writing else { throw .closeNotify }
        try message.withUnsafeBufferPointer { bytes throws(RecordAlert) in
            try cipher.seal(
                UnsafeRawBufferPointer(bytes), as: content, keys: writing, into: &output)
        }
    }
}

// MARK: - Passing the connection to another process

extension RecordLayer {
    static let encodedBytesMax = 160

    /// The whole state, with its secrets. If another layer continues from it, this one must not
    /// send again: both would use the same nonces.
    package func encode() -> [UInt8]? {
        guard let writing else { return nil }
        // With all memory reserved, no growing array leaves a copy behind.
        var writer = WireWriter(reserving: Self.encodedBytesMax)
        writer.fixed(reading.suite.rawValue)
        for keys in [reading, writing] {
            writer.raw(keys.secret)
            writer.fixed(keys.sequence)
        }
        writer.bytes(keyUpdate)
        writer.count(owesKeyUpdate ? 1 : 0)
        return writer.bytes
    }

    init(decoding bytes: RawSpan, cipher: RecordCipher) throws(WireError) {
        var reader = WireReader(bytes)
        guard let suite = RecordSuite(rawValue: try reader.fixed()) else { throw .badValue }
        var keys: [TrafficKeys] = []
        for _ in 0..<2 {
            let range = reader.position..<reader.position + suite.secretBytes
            try reader.skip(range.count)
            let sequence: UInt64 = try reader.fixed()
            let made = bytes.extracting(range).withUnsafeBytes {
                try? TrafficKeys(suite: suite, secret: $0, sequence: sequence)
            }
            guard let made, sequence <= Int64.max else { throw .badValue }
            keys.append(made)
        }
        self.init(cipher: cipher, reading: keys[0], writing: keys[1])
        keyUpdate = try reader.bytes(max: Self.keyUpdateHead.count)
        owesKeyUpdate = try reader.count(max: 1) == 1
        try reader.finish()
    }
}

/// The alerts of RFC 8446, section 6, that the record layer sends or tells apart.
package enum RecordAlert: UInt8, Error {
    case closeNotify = 0
    case unexpectedMessage = 10
    case badRecordMAC = 20
    case recordOverflow = 22
    case illegalParameter = 47
    case decodeError = 50
    case internalError = 80
    case userCanceled = 90

    var reason: String {
        switch self {
        case .closeNotify, .userCanceled: "the connection was closed"
        case .unexpectedMessage: "unexpected record"
        case .badRecordMAC: "decryption failed or bad record mac"
        case .recordOverflow: "a record is too long"
        case .illegalParameter, .decodeError: "malformed message"
        case .internalError: "the cipher failed"
        }
    }
}
