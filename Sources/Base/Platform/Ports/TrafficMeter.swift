package import NIOCore
internal import Synchronization

/// Counts the bytes that this process receives and sends by its sockets.
///
/// It is the first handler of each TCP connection, so that it counts what the network carries, TLS included;
/// the headers of IP, TCP and UDP are not counted. One meter serves all connections of an event loop.
package final class TrafficMeter: ChannelDuplexHandler, Sendable {
    package typealias InboundIn = ByteBuffer
    package typealias InboundOut = ByteBuffer
    package typealias OutboundIn = ByteBuffer
    package typealias OutboundOut = ByteBuffer

    /// Bytes since the process started. They never fall, since they outlive the meters that counted them.
    package struct Totals: Equatable, Sendable {
        package var received: UInt64 = 0
        package var sent: UInt64 = 0
    }

    private let counter: Counter

    package init() {
        let number = Self.metersMade.add(1, ordering: .relaxed).oldValue
        counter = Self.counters[number % Self.counters.count]
    }

    package static var totals: Totals {
        counters.reduce(into: Totals()) { totals, counter in
            totals.received += counter.received.load(ordering: .relaxed)
            totals.sent += counter.sent.load(ordering: .relaxed)
        }
    }

    package func countReceived(_ bytes: Int) {
        counter.received.add(UInt64(bytes), ordering: .relaxed)
    }

    package func countSent(_ bytes: Int) {
        counter.sent.add(UInt64(bytes), ordering: .relaxed)
    }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        countReceived(unwrapInboundIn(data).readableBytes)
        context.fireChannelRead(data)
    }

    package func write(
        context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?
    ) {
        countSent(unwrapOutboundIn(data).readableBytes)
        context.write(data, promise: promise)
    }

    /// One counter for each likely event loop. Further meters share counters, which is slower but
    /// correct.
    private static let counters = (0..<64).map { _ in Counter() }
    private static let metersMade = Atomic<Int>(0)

    private final class Counter: Sendable {
        let received = Atomic<UInt64>(0)
        let sent = Atomic<UInt64>(0)
        /// Keeps the counters of two event loops out of one cache line (64 bytes, fetched in pairs).
        private let padding = InlineArray<14, UInt64>(repeating: 0)
    }
}

/// Puts a meter in front of each connection that a listening channel accepts.
final class AcceptedTrafficHandler: ChannelInboundHandler, Sendable {
    typealias InboundIn = any Channel

    private let meter = TrafficMeter()

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        // Fails only for a connection that is closed already, which has no bytes to count.
        _ = unwrapInboundIn(data).pipeline.addHandler(meter)
        context.fireChannelRead(data)
    }
}
