internal import Core
internal import Glibc
package import Logging
package import NIOCore

/// Logs that a port can't accept connections, which then wait in the kernel's queue. Used on the
/// event loop of the listening socket only.
package final class AcceptFailureLog: ChannelInboundHandler {
    package typealias InboundIn = any Channel

    private let logger: Logger
    private let port: String
    private var throttle = LogThrottle<String>()

    package init(_ logger: Logger, port: SocketAddress?) {
        self.logger = logger
        self.port = port?.port.map { String($0) } ?? "unknown"
    }

    /// - Parameter code: the `errno` of the failed call.
    package func failed(_ code: CInt, now: NIODeadline) {
        let time = Instant(nanoseconds: Int64(clamping: now.uptimeNanoseconds))
        guard throttle.admit(port, now: time) != nil else { return }
        let cause =
            switch code {
            case EMFILE: "the process is out of file descriptors; raise LimitNOFILE (ulimit -n)"
            case ENFILE: "the system is out of file descriptors; raise fs.file-max"
            default: BoundSocket.reason(code).lowercased()
            }
        logger.warning("cannot accept connections: \(cause)", metadata: ["port": "\(port)"])
    }

    package func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if let error = error as? IOError { failed(error.errnoCode, now: context.eventLoop.now) }
        context.fireErrorCaught(error)
    }
}
