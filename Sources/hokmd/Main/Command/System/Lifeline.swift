import Glibc
import Gossip
import NIOCore
import NIOPosix
import Platform
import Provisioners

/// Stops a server when the scaler that launched it exits. The server's standard input is a pipe
/// from the scaler, which closes when that process ends for any reason.
enum Lifeline {
    /// Whether a scaler started this process with such a pipe.
    static var isHeld: Bool { getenv(ProcessProvisioner.lifelineVariable) != nil }

    /// Sends SIGTERM to this process when standard input ends, so that it stops in order.
    static func watch(_ gossip: GossipService) async throws {
        let descriptor = dup(STDIN_FILENO)
        guard descriptor >= 0 else { throw Failure(.failed, "stdin: \(SystemError.last)") }
        _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
        _ = try await NIOPipeBootstrap(group: gossip.eventLoop)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(EndHandler(gossip: gossip))
                }
            }
            .takingOwnershipOfDescriptor(input: descriptor).get()
    }

    private final class EndHandler: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer
        private let gossip: GossipService

        init(gossip: GossipService) { self.gossip = gossip }

        func channelInactive(context: ChannelHandlerContext) {
            // An ordinary stop closes this channel too. A second signal would then end the process
            // at once.
            if !gossip.snapshot.isLeaving { kill(getpid(), SIGTERM) }
        }
    }
}
