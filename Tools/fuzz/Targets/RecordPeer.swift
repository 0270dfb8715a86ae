internal import Link
package import NIOCore
package import Sockets

/// A record layer with a peer that has its keys, and so can send any content.
package struct RecordPeer {
    package var layer: RecordLayer
    /// The records that the peer has sent, and those that it was sent.
    package var sent = ByteBuffer()
    package var answers = ByteBuffer()
    /// The data that the layer has accepted.
    package private(set) var accepted = ByteBuffer()

    private let cipher = RecordCipher()
    package let writing: TrafficKeys
    package let reading: TrafficKeys

    /// - Parameter sequence: the number of records that the layer has written before.
    package init(suite: RecordSuite = .aes128, sequence: UInt64 = 0) throws {
        func keys(_ byte: UInt8, _ sequence: UInt64) throws -> TrafficKeys {
            try [UInt8](repeating: byte, count: suite.secretBytes).withUnsafeBytes {
                try TrafficKeys(suite: suite, secret: $0, sequence: sequence)
            }
        }
        writing = try keys(1, 0)
        reading = try keys(2, sequence)
        layer = RecordLayer(cipher: cipher, reading: try keys(1, 0), writing: try keys(2, sequence))
    }

    package mutating func send(_ bytes: [UInt8], as content: RecordCipher.Content) throws {
        try bytes.withUnsafeBytes { try cipher.seal($0, as: content, keys: writing, into: &sent) }
    }

    /// Lets the layer read until it needs more, ends or fails.
    package mutating func deliver() -> TLSReading {
        while true {
            let reading = layer.read(&sent, into: &accepted, output: &answers)
            if reading != .read { return reading }
        }
    }

    /// Lets the layer write.
    package mutating func answer(_ bytes: [UInt8]) throws {
        try bytes.withUnsafeBytes { try layer.write($0, output: &answers) }
    }

    /// The layer's next record: its content type, then its content.
    package mutating func nextAnswer() throws -> [UInt8]? {
        var plaintext = ByteBuffer()
        let content = try cipher.open(&answers, keys: reading, into: &plaintext)
        return content.map { [$0.rawValue] + plaintext.readableBytesView }
    }
}
