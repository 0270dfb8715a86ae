package import NIOCore

/// The server's side of a TLS 1.3 connection after its handshake: data, alerts and KeyUpdate
/// (docs/decisions/tls-records.md).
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

    /// Handles the first record of `input`. Do not call it again after an end or a failure.
    ///
    /// - Parameter output: gets the alert if the peer broke the protocol.
    package mutating func read(
        _ input: inout ByteBuffer, into plaintext: inout ByteBuffer, output: inout ByteBuffer
    ) -> TLSReading {
        let start = plaintext.writerIndex
        do throws(RecordAlert) {
            guard let content = try cipher.open(&input, keys: reading, into: &plaintext) else {
                return .wantsInput
            }
            let count = plaintext.writerIndex - start
            recordsWithoutData = content == .data && count > 0 ? 0 : recordsWithoutData + 1
            guard recordsWithoutData <= Self.recordsWithoutDataMax,
                keyUpdate.isEmpty || content == .handshake
            else { throw .unexpectedMessage }
            if content == .data { return .read }
            let message = plaintext.getBytes(at: start, length: count) ?? []
            plaintext.moveWriterIndex(to: start)
            if content == .alert { return try handle(alert: message) }
            try handle(handshake: message)
            return .read
        } catch {
            plaintext.moveWriterIndex(to: start)
            end(with: error, output: &output)
            return .failed(.connection(error.reason))
        }
    }

    private mutating func handle(alert: [UInt8]) throws(RecordAlert) -> TLSReading {
        guard alert.count == 2 else { throw alert.isEmpty ? .unexpectedMessage : .decodeError }
        switch RecordAlert(rawValue: alert[1]) {
        case .closeNotify: return .ended
        case .userCanceled: return .read
        default:
            writing = nil
            return .failed(.connection("the peer sent alert \(alert[1])"))
        }
    }

    /// A client may send no other handshake message than KeyUpdate, and it must end its record.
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
