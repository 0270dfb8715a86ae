internal import NIOCore

/// Handles the PROXY protocol header at the start of a connection.
///
/// It removes an allowed header from the stream. It refuses the connection if a header is not
/// allowed or if a required one is missing.
///
/// The handler is the first in the pipeline, before TLS, and removes itself after the first bytes.
/// The HTTP handler limits the time until then.
final class ProxyHeaderHandler: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let client: ClientAdmission
    private let loop: ConnectionLoop
    /// `nil` if the peer is not a trusted proxy.
    private let use: ProxyProtocolUse?
    private var bytes = ByteBuffer()
    private var isDone = false

    init(_ client: ClientAdmission, loop: ConnectionLoop) {
        self.client = client
        self.loop = loop
        use = client.isProxy ? loop.limits.proxyProtocol : nil
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !isDone else { return context.fireChannelRead(data) }
        var next = unwrapInboundIn(data)
        if bytes.readableBytes == 0 { bytes = next } else { bytes.writeBuffer(&next) }
        switch (ProxyHeader.parse(bytes.readableBytesView), use) {
        case (.incomplete, _):
            return
        case (.absent, .required):
            return refuse(.noProxyHeader, context)
        case (.absent, _):
            break
        case (_, nil):
            return refuse(.untrustedProxyHeader, context)
        case (_, .never):
            return refuse(.unwantedProxyHeader, context)
        case (.malformed, _):
            return refuse(.badProxyHeader, context)
        case (.present(let header, let source), _):
            bytes.moveReaderIndex(forwardBy: header)
            if let source { client.identify(as: source) }
        }
        isDone = true
        let rest = bytes
        bytes = ByteBuffer()
        if rest.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(rest)) }
        context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
    }

    private func refuse(_ reason: RefusalLog.Reason, _ context: ChannelHandlerContext) {
        isDone = true
        loop.counters.count(.badProxyHeaders)
        loop.refusals.log(reason, from: client.address, now: loop.now)
        // The end of a malformed header is unknown, and so is whether HTTP follows. An HTTP
        // response is therefore not possible.
        guard reason != .badProxyHeader else { return context.close(mode: .all, promise: nil) }
        context.fireErrorCaught(ProxyHeaderRefusal(reason: reason.rawValue))
    }
}

/// Tells the HTTP handler to refuse the connection.
struct ProxyHeaderRefusal: Error {
    /// The text that the proxy's operator receives.
    let reason: String
}

/// Whether connections from trusted proxies begin with a PROXY protocol header.
public enum ProxyProtocolUse: String, CaseIterable, Sendable {
    /// The first bytes decide. Without a header, the client's address comes from `X-Forwarded-For`.
    /// The gateway can't tell a proxy's header from one that the proxy only forwards.
    case optional
    /// The proxies forward TCP, or HTTP with a PROXY protocol header. A connection without the
    /// header is refused.
    case required
    /// The proxies use HTTP and name the client in `X-Forwarded-For`. A PROXY protocol header is
    /// refused.
    case never
}

extension GatewayLimits {
    /// A warning for the operator if these settings may let clients choose their address.
    public var proxyWarning: String? {
        guard !proxies.isEmpty, proxyProtocol == .optional else { return nil }
        return "proxy-protocol is optional: behind a proxy that only forwards TCP, a client can "
            + "name any address; set it to required, or to never for an HTTP proxy"
    }
}
