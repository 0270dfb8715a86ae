import Gossip
import Link
import NIOCore
import NIOEmbedded
import Testing

@Suite struct TLSClosingTests {
    @Test func `data before close_notify is delivered before the end`() throws {
        let pair = try TLSPair(keepsHalfClosed: true).connected()
        pair.dialler.send("last words")
        pair.dialler.close(mode: .output, promise: nil)
        try pair.listener.writeInbound(try pair.dialler.allOutbound())
        #expect(pair.listenerLog.log == ["done", "read 10", "inputClosed"])
        #expect(pair.listener.isActive)
        // The other direction is still open.
        pair.listener.send("and mine")
        #expect(recordLengths(try pair.listener.allOutbound()) == [8 + 17])
    }

    /// Closes the channel during a flush, as a socket does when its peer is gone.
    private final class Breaker: ChannelOutboundHandler {
        typealias OutboundIn = ByteBuffer
        private var flushesLeft: Int

        init(after flushes: Int) { flushesLeft = flushes }

        func flush(context: ChannelHandlerContext) {
            context.flush()
            flushesLeft -= 1
            if flushesLeft == 0 { context.close(mode: .all, promise: nil) }
        }
    }

    @Test func `a handshake fails if its last message cannot be sent`() throws {
        let pair = try TLSPair()
        // The three flushes: at the start, with the listener's hello, and after the dialler's last
        // message.
        let breaker = Breaker(after: 3)
        try pair.listener.pipeline.syncOperations.addHandler(breaker, position: .first)
        pair.connect()
        try pair.pump()
        #expect(pair.listenerLog.log == ["inactive"])
        #expect(pair.loop.pending == 0)
    }

    @Test func `without half-closure, close_notify is answered and the channel closes`() throws {
        let pair = try TLSPair().connected()
        pair.dialler.send("last words")
        pair.dialler.close(mode: .output, promise: nil)
        try pair.listener.writeInbound(try pair.dialler.allOutbound())
        #expect(pair.listenerLog.log == ["done", "read 10", "inactive"])
        #expect(recordLengths(try pair.listener.allOutbound()) == [2 + 17])
    }

    @Test func `closing sends close_notify after flushed data, and drops the rest`() throws {
        let pair = try TLSPair(keepsHalfClosed: true).connected()
        pair.dialler.send("flushed")
        let promise = pair.eventLoop.makePromise(of: Void.self)
        pair.dialler.write(ByteBuffer(string: "unflushed"), promise: promise)
        pair.dialler.close(promise: nil)
        #expect(throws: ChannelError.self) { try promise.futureResult.wait() }
        try pair.listener.writeInbound(try pair.dialler.allOutbound())
        #expect(pair.listenerLog.log == ["done", "read 7", "inputClosed"])
    }

    @Test func `a transport that ends without close_notify is an end and no error`() throws {
        let pair = try TLSPair().connected()
        pair.listener.pipeline.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
        #expect(pair.listenerLog.log == ["done", "inactive"])
        #expect(pair.loop.counters.broken == 0)
    }

    @Test func `a disconnect during the handshake is reported as such`() throws {
        let pair = try TLSPair()
        pair.connect()
        pair.listener.pipeline.fireChannelInactive()
        #expect(pair.listenerLog.error == .endedInHandshake)
        #expect(pair.loop.pending == 1)
    }

    @Test func `nothing is written after the end`() throws {
        let pair = try TLSPair(keepsHalfClosed: true).connected()
        pair.dialler.close(mode: .output, promise: nil)
        _ = try pair.dialler.allOutbound()
        let promise = pair.eventLoop.makePromise(of: Void.self)
        pair.dialler.writeAndFlush(ByteBuffer(string: "late"), promise: promise)
        #expect(throws: ChannelError.self) { try promise.futureResult.wait() }
        #expect(try pair.dialler.allOutbound().readableBytes == 0)
    }

    @Test func `a record that was tampered with ends the connection with an alert`() throws {
        let pair = try TLSPair().connected()
        pair.dialler.send("genuine")
        try pair.pump()
        pair.dialler.send("altered")
        var bytes = try pair.dialler.allOutbound()
        let last = bytes.writerIndex - 1
        bytes.setInteger(bytes.getInteger(at: last, as: UInt8.self)! ^ 1, at: last)
        try pair.listener.writeInbound(bytes)
        #expect(pair.listenerLog.log == ["done", "read 7", "error", "inactive"])
        #expect(pair.loop.counters.broken == 1)
        #expect(try pair.listener.allOutbound().readableBytes > 0)
    }
}
