import Link
import NIOCore
import Sockets

/// Compares a player's socket, and so `StreamTLS`, with OpenSSL's client.
///
/// The socket must deliver exactly the data of the complete records before the first damaged one,
/// however the reads are cut. OpenSSL must decrypt the echo.
struct StreamFuzz {
    private enum Step: UInt8, CaseIterable {
        case sendShort, sendAny, sendFull, deliverFew, deliverAny, deliverAllButFew
        case updateKey, pad, damage, receive
    }

    private let peer: OpenSSLPeer
    private var sent = ByteBuffer()
    /// Places on the wire count from the start of `peer.wire`, which discards nothing.
    private let handshakeEnd: Int
    private var records: [(end: Int, dataEnd: Int)] = []
    private var damagedAt: Int?
    private var isUpgraded = false

    private static let recordBytesMax = 16 << 10
    /// At most 1 MiB of data.
    private static let stepsMax = 64
    private static let pattern = ByteBuffer(
        bytes: (0..<recordBytesMax + 251).map { UInt8($0 % 251) })

    /// The first byte chooses the connection. Each step is one byte and a number of two.
    static func run(_ bytes: [UInt8]) {
        guard let first = bytes.first else { return }
        let kind = OpenSSLPeer.Kind.allCases[Int(first) % OpenSSLPeer.Kind.allCases.count]
        var limits = TLSLimits()
        limits.recordDebtBytesMax = .max
        do {
            try OpenSSLPeer.connect(kind, limits: limits) { peer in
                var fuzz = StreamFuzz(peer)
                var steps = ByteBuffer(bytes: bytes.dropFirst().prefix(3 * stepsMax))
                while let (step, number) = steps.readMultipleIntegers(as: (UInt8, UInt16).self) {
                    fuzz.perform(Step.allCases[Int(step) % Step.allCases.count], Int(number))
                }
                fuzz.finish()
            }
        } catch { preconditionFailure("the connection failed: \(error)") }
    }

    private init(_ peer: OpenSSLPeer) {
        self.peer = peer
        handshakeEnd = peer.wire.writerIndex
    }

    private mutating func perform(_ step: Step, _ number: Int) {
        switch step {
        case .sendShort: send(1 + number % 64)
        case .sendAny: send(1 + number % Self.recordBytesMax)
        case .sendFull: send(Self.recordBytesMax - number % 2)
        case .deliverFew: deliver(1 + number % 24)
        case .deliverAny: deliver(number)
        case .deliverAllButFew: deliver(peer.wire.readableBytes - number % 24)
        case .updateKey: peer.updateKey(asksForUpdate: number % 2 == 1)
        case .pad: peer.pad(to: number % (Self.recordBytesMax + 1))
        case .damage: damage(number)
        case .receive: peer.receive()
        }
    }

    private mutating func send(_ count: Int) {
        guard let data = Self.pattern.getSlice(at: sent.writerIndex % 251, length: count) else {
            return
        }
        peer.send(data)
        sent.writeImmutableBuffer(data)
        records.append((peer.wire.writerIndex, sent.writerIndex))
    }

    /// Changes one bit that the server has not read yet, once.
    private mutating func damage(_ number: Int) {
        guard isUpgraded, damagedAt == nil, peer.wire.readableBytes > 0 else { return }
        let offset = number / 8 % peer.wire.readableBytes
        // An odd bit counts from the end, where the tag is.
        let place = number % 2 == 0 ? offset : peer.wire.readableBytes - 1 - offset
        peer.wire.withUnsafeMutableReadableBytes { $0[place] ^= 1 << (number % 8) }
        damagedAt = peer.wire.readerIndex + place
    }

    private mutating func deliver(_ count: Int) {
        peer.deliver(count)
        let delivered = peer.wire.readerIndex
        if !isUpgraded, delivered >= handshakeEnd {
            isUpgraded = true
            peer.upgrade()
        }
        let intact = min(delivered, damagedAt ?? .max)
        let expected = records.last { $0.end <= intact }?.dataEnd ?? 0
        precondition(peer.accepted == sent.getSlice(at: 0, length: expected), "wrong data")
        precondition(!peer.socket.isClosed || intact < delivered, "an intact record was refused")
    }

    private mutating func finish() {
        // A damaged length makes the server wait for up to 64 KiB.
        for _ in 0..<5 where damagedAt != nil { send(Self.recordBytesMax) }
        deliver(.max)
        peer.receive()
        let echo = peer.accepted.getSlice(at: 0, length: peer.echoed.readableBytes)
        precondition(peer.echoed == echo, "wrong echo")
        guard damagedAt == nil else {
            return precondition(peer.socket.isClosed, "the damage was not noticed")
        }
        precondition(peer.echoed == sent, "a part of the echo is missing")
        peer.sendCloseNotify()
        peer.deliver()
        peer.receive()
        precondition(peer.socket.isClosed && peer.hasReceivedCloseNotify, "no orderly end")
    }
}
