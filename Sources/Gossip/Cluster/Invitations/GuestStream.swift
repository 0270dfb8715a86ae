package import Core
internal import NIOCore
internal import NIOPosix
internal import Platform

/// A request to the gossip port from a process that is not a member.
package enum GuestStream {
    /// Returns nil for a packet that is no guest's. Otherwise the task makes the answer. It is called
    /// on the event loop of gossip.
    package typealias Handler = @Sendable ([UInt8], _ source: Address) -> Task<[UInt8]?, Never>?

    /// Returns nil if the other side closes the stream without an answer, and throws if there is no
    /// connection. It blocks.
    package static func request(_ packet: [UInt8], to seed: SeedAddress) throws -> [UInt8]? {
        let loop = NIOSingletons.posixEventLoopGroup.next()
        let limit = TimeAmount(GossipLimits.answerTimeMax)
        var failure: any Error = GossipError.unknownHost(seed.host)
        for address in seed.resolved() {
            do {
                return try RequestHandler.send(
                    packet, to: address.socketAddress, on: loop, limit: limit
                )
                .wait()
            } catch { failure = error }
            if RequestHandler.isRefusal(failure) { return nil }
        }
        throw failure
    }
}
