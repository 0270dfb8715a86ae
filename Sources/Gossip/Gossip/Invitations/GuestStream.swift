package import Core
internal import NIOCore
internal import NIOPosix

/// A request to the gossip port from a process that is no member.
package enum GuestStream {
    /// Returns nil for a packet that is no guest's. Otherwise the task makes the answer. It is called
    /// on the event loop of gossip.
    package typealias Handler = @Sendable ([UInt8], _ source: Address) -> Task<[UInt8]?, Never>?

    /// Returns nil if the other side closes the stream without an answer, and throws if there is no
    /// connection. It blocks.
    package static func request(_ packet: [UInt8], to seed: SeedAddress) throws -> [UInt8]? {
        guard let address = seed.resolved().first?.socketAddress else {
            throw GossipError.unknownHost(seed.host)
        }
        let loop = NIOSingletons.posixEventLoopGroup.next()
        let time = TimeAmount(GossipLimits.answerTimeMax)
        let answer = loop.makePromise(of: [UInt8]?.self)
        defer { answer.succeed(nil) }
        let channel = try ClientBootstrap(group: loop).connectTimeout(time)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(
                        RequestHandler(packet) { answer.succeed(try? $0.get()) })
                }
            }
            .connect(to: address).wait()
        loop.scheduleTask(in: time) { channel.close(promise: nil) }
        return try answer.futureResult.wait()
    }
}
