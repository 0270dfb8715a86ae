import Link
import NIOCore
import Sockets

enum RecordFuzz {
    /// Reads the input as steps of a kind, a length and bytes. A content type sends the bytes as an
    /// authentic record, 0 updates the peer's key, and other kinds send the bytes as they are. The
    /// layer may only ever accept the authentic data, in order.
    static func read(_ bytes: [UInt8]) {
        do {
            var peer = try RecordPeer(suite: RecordSuite.allCases[bytes.count % 3])
            var steps = ByteBuffer(bytes: bytes)
            var authentic = [UInt8]()
            while let (kind, count) = steps.readMultipleIntegers(as: (UInt8, UInt8).self),
                let part = steps.readBytes(length: Int(count))
            {
                if let content = RecordCipher.Content(rawValue: kind) {
                    try peer.send(part, as: content)
                    if content == .data { authentic += part }
                } else if kind == 0 {
                    try peer.writing.update()
                } else {
                    peer.sent.writeBytes(part)
                }
                guard peer.deliver() == .wantsInput else { break }
                try peer.answer(part)
            }
            precondition(
                authentic.starts(with: peer.accepted.readableBytesView), "forged data was accepted")
        } catch { preconditionFailure("an open connection could not write: \(error)") }
    }
}
