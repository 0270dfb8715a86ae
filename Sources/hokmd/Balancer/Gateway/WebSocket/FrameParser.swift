/// Parses a client's WebSocket frames (RFC 6455 section 5) from a byte stream.
///
/// The result depends only on the bytes, not on how they were split into reads. Errors are reported
/// at the first byte that shows them: a frame is refused by its header, and a text at the first
/// byte that is not valid UTF-8. The parser never traps. It allocates memory only when a message is
/// larger than the buffer that it keeps.
public struct FrameParser: ~Copyable {
    /// What an endpoint accepts.
    public struct Acceptance: Sendable {
        /// The size of one message in bytes, all fragments together. A larger one is refused with
        /// code 1009.
        public var messageBytesMax: Int
        /// Whether binary frames are accepted. If not, they are refused with code 1003.
        public var binary: Bool

        public init(messageBytesMax: Int, binary: Bool) {
            self.messageBytesMax = messageBytesMax
            self.binary = binary
        }
    }

    private let acceptance: Acceptance
    private var stage = Stage.opcode
    /// The type of the message whose fragments are being received. Control frames may arrive in
    /// between.
    private var fragmentedKind: MessageKind?
    private var message = PayloadBuffer()
    private var control = PayloadBuffer()
    private var text = UTF8Validator()
    private var last: Last = .nothing
    /// The fragments that completed no message. The caller resets the counts.
    var fragments = (all: 0, empty: 0)

    private struct Header {
        var isFinal: Bool
        var opcode: Opcode
    }

    private enum Stage {
        case opcode
        case length(Header)
        case extendedLength(Header, value: UInt64, bytesLeft: Int, shortest: UInt64)
        case key(Header, length: Int, key: UInt32, bytesRead: Int)
        case payload(Header, bytesLeft: Int, key: UInt32)
        case failed
    }

    /// Which payload `payload` returns.
    private enum Last {
        case nothing, message, control
    }

    private enum Step {
        case needsMore
        case frame(WebSocketFrame)
    }

    public init(_ acceptance: Acceptance) {
        self.acceptance = acceptance
    }

    /// The payload of the frame that `next` returned last. Valid until the next call of `next`.
    public var payload: RawSpan {
        @_lifetime(borrow self)
        borrowing get { last == .message ? message.bytes : control.bytes }
    }

    /// Returns the next frame in `bytes` from `index` on, or `nil` if more bytes are needed. After
    /// `fail`, all bytes are skipped.
    public mutating func next(_ bytes: RawSpan, from index: inout Int) -> WebSocketFrame? {
        forgetLast()
        while index < bytes.byteCount {
            if case .payload(let header, let bytesLeft, let key) = stage {
                let count = min(bytesLeft, bytes.byteCount - index)
                let part = bytes.extracting(index..<index + count)
                index += count
                if let frame = consume(part, of: header, bytesLeft: bytesLeft, key: key) {
                    return frame
                }
                continue
            }
            guard !hasFailed else { break }
            let byte = bytes.unsafeLoad(fromByteOffset: index, as: UInt8.self)
            index += 1
            if case .frame(let frame) = consume(byte) { return frame }
        }
        if hasFailed { index = bytes.byteCount }
        return nil
    }

    private var hasFailed: Bool {
        if case .failed = stage { true } else { false }
    }

    private mutating func forgetLast() {
        switch last {
        case .nothing: return
        case .message: message.clear()
        case .control: control.clear()
        }
        last = .nothing
    }

    private mutating func fail(_ code: WebSocketCloseCode) -> WebSocketFrame {
        stage = .failed
        message.clear()
        control.clear()
        return .fail(code)
    }
}

// MARK: - Headers

extension FrameParser {
    /// Handles one byte of a frame's header.
    private mutating func consume(_ byte: UInt8) -> Step {
        switch stage {
        case .opcode:
            return parseOpcode(byte)
        case .length(let header):
            return parseLength(byte, header)
        case .extendedLength(let header, var value, let bytesLeft, let shortest):
            value = value << 8 | UInt64(byte)
            guard bytesLeft == 1 else {
                stage = .extendedLength(
                    header, value: value, bytesLeft: bytesLeft - 1, shortest: shortest)
                return .needsMore
            }
            // Section 5.2: the most significant bit must be 0, and the shortest encoding must be
            // used.
            guard value >= shortest, value <= UInt64(Int64.max) else {
                return .frame(fail(.protocolError))
            }
            return checkLength(header, length: value)
        case .key(let header, let length, var key, let bytesRead):
            key |= UInt32(byte) << (8 * UInt32(bytesRead))
            guard bytesRead == 3 else {
                stage = .key(header, length: length, key: key, bytesRead: bytesRead + 1)
                return .needsMore
            }
            stage = .payload(header, bytesLeft: length, key: key)
            guard length == 0 else { return .needsMore }
            return finishFrame(header).map(Step.frame) ?? .needsMore
        case .payload, .failed:
            return .needsMore
        }
    }

    /// Handles the first byte: FIN, three reserved bits and the opcode.
    private mutating func parseOpcode(_ byte: UInt8) -> Step {
        guard byte & 0x70 == 0, let opcode = Opcode(rawValue: byte & 0x0F) else {
            return .frame(fail(.protocolError))
        }
        let header = Header(isFinal: byte & 0x80 != 0, opcode: opcode)
        switch opcode {
        case .close, .ping, .pong:
            guard header.isFinal else { return .frame(fail(.protocolError)) }
        case .continuation:
            guard fragmentedKind != nil else { return .frame(fail(.protocolError)) }
        case .text, .binary:
            guard fragmentedKind == nil else { return .frame(fail(.protocolError)) }
            guard opcode == .text || acceptance.binary else {
                return .frame(fail(.unacceptableData))
            }
            fragmentedKind = opcode == .text ? .text : .binary
            text = UTF8Validator()
        }
        stage = .length(header)
        return .needsMore
    }

    /// Handles the second byte: the mask bit and the short length.
    private mutating func parseLength(_ byte: UInt8, _ header: Header) -> Step {
        // Section 5.1: a server must close the connection if a frame is not masked.
        guard byte & 0x80 != 0 else { return .frame(fail(.protocolError)) }
        let length = byte & 0x7F
        guard !header.opcode.isControl || length <= 125 else {
            return .frame(fail(.protocolError))
        }
        switch length {
        case 126:
            stage = .extendedLength(header, value: 0, bytesLeft: 2, shortest: 126)
        case 127:
            stage = .extendedLength(header, value: 0, bytesLeft: 8, shortest: 65_536)
        default:
            return checkLength(header, length: UInt64(length))
        }
        return .needsMore
    }

    private mutating func checkLength(_ header: Header, length: UInt64) -> Step {
        if !header.opcode.isControl {
            let spaceLeft = acceptance.messageBytesMax - message.count
            guard length <= UInt64(spaceLeft) else { return .frame(fail(.messageTooBig)) }
        }
        if !header.isFinal {
            fragments.all += 1
            if length == 0 { fragments.empty += 1 }
        }
        stage = .key(header, length: Int(length), key: 0, bytesRead: 0)
        return .needsMore
    }
}

// MARK: - Payloads

extension FrameParser {
    private mutating func consume(
        _ part: RawSpan, of header: Header, bytesLeft: Int, key: UInt32
    ) -> WebSocketFrame? {
        if header.opcode.isControl {
            control.append(part, key: key)
        } else {
            let start = message.count
            message.append(part, key: key)
            if fragmentedKind == .text {
                var text = text
                let isText = text.accept(message.span(from: start))
                self.text = text
                guard isText else { return fail(.invalidText) }
            }
        }
        guard part.byteCount < bytesLeft else { return finishFrame(header) }
        // Rotate the key so that the next part continues at the right byte.
        let shift = UInt32(part.byteCount & 3) * 8
        let rotated = shift == 0 ? key : key >> shift | key << (32 - shift)
        stage = .payload(header, bytesLeft: bytesLeft - part.byteCount, key: rotated)
        return nil
    }

    private mutating func finishFrame(_ header: Header) -> WebSocketFrame? {
        stage = .opcode
        switch header.opcode {
        case .ping:
            last = .control
            return .ping
        case .pong:
            last = .control
            return .pong
        case .close:
            last = .control
            let frame = Self.close(control.bytes)
            if case .fail(let code) = frame { return fail(code) }
            return frame
        case .continuation, .text, .binary:
            guard header.isFinal, let kind = fragmentedKind else { return nil }
            guard kind == .binary || text.isComplete else { return fail(.invalidText) }
            fragmentedKind = nil
            last = .message
            return .message(kind)
        }
    }

    /// Checks the payload of a Close frame. It is empty, or has a code of two bytes and a reason in
    /// UTF-8 (section 5.5.1).
    private static func close(_ payload: RawSpan) -> WebSocketFrame {
        guard payload.byteCount > 0 else { return .close(nil) }
        guard payload.byteCount >= 2 else { return .fail(.protocolError) }
        let octets = payload.unsafeLoadUnaligned(fromByteOffset: 0, as: UInt16.self)
        let code = WebSocketCloseCode(rawValue: UInt16(bigEndian: octets))
        guard code.mayBeSent else { return .fail(.protocolError) }
        var reason = UTF8Validator()
        let isText = reason.accept(payload.extracting(2..<payload.byteCount))
        guard isText, reason.isComplete else { return .fail(.invalidText) }
        return .close(code)
    }
}
