public import Link

/// The limits of the player port.
public struct GatewayLimits: Sendable {
    /// The time for a request's head to arrive, from the start of the connection or the previous
    /// response. Long enough for a phone on a bad network, and short enough that slow clients
    /// cannot occupy sockets.
    public var requestHeadTimeMax = Duration.seconds(5)
    /// How long a trusted proxy may keep an idle connection. The proxy must be the first to close it, and Google's
    /// load balancer does so after 600 s.
    public var proxyIdleMax = Duration.seconds(620)
    /// The size of a request's head in bytes: 32 KiB of headers, and room for the request line and
    /// for what proxies add. The web client needs 300, but browsers add the parent site's cookies.
    public var requestHeadBytesMax = 33 << 10
    /// The number of headers in a request. A proxy may send each cookie in a header of its own.
    public var requestHeadersMax = 1024
    /// The size of one game message in bytes. The longest valid message is under 1 KiB.
    public var gameMessageBytesMax = 4096
    /// The size of one echo message in bytes: the most that conformance suites send.
    public var echoMessageBytesMax = 16 << 20
    /// How many bytes may wait for a slow reader: about 300 events, more than one hand has.
    public var waitingBytesMax = 64 << 10
    /// How many of these bytes the kernel accepts before it has sent them (TCP_NOTSENT_LOWAT).
    /// Without this limit, a socket buffers up to 4 MB (tcp_wmem) for a client that has stopped
    /// reading, and `waitingBytesMax` takes effect only after that.
    public var unsentBytesMax = 16 << 10
    /// The time between two Pings. It is shorter than the idle timeouts of proxies and NAT (30 s
    /// and more).
    public var pingInterval = Duration.seconds(20)
    /// How long a client may send nothing before it counts as gone: three unanswered Pings.
    public var silenceMax = Duration.seconds(60)
    /// A client gets a stand-in after five of these intervals of silence (`PresenceProbe`).
    /// This is real time, since clients do not answer faster when the node's time is scaled.
    public var presenceInterval = Duration.seconds(2)
    /// The time for a client to answer a Close frame, and then again for it to end its side of the
    /// connection. With both used in full and a spread of one second, a shutdown stays within its
    /// limit of five seconds.
    public var closeTimeMax = Duration.milliseconds(1500)
    /// How long a player's socket is kept open while the room is unreachable: longer than any
    /// failover, and shorter than players are willing to wait.
    public var holdTimeMax = Duration.seconds(30)
    /// The number of open connections. Each takes a file descriptor and a few KiB.
    public var connectionsMax = 20_000
    public var overload = OverloadLimit()
    /// The number of open connections from one IPv4 address or one IPv6 /64. The value allows for a
    /// household or a café but not for an attack. Behind a proxy that is not in `proxies`, all
    /// clients share the proxy's address. An IPv6 /48 gets a multiple of each limit per address.
    public var connectionsPerAddressMax = 256
    /// The rooms that one address may open in a minute; 0 for no limit. `nil` follows
    /// `connectionsPerAddressMax`.
    public var roomsPerAddressMax: Int?
    /// The same for tries of room codes that do not exist.
    public var wrongCodesPerAddressMax: Int?
    /// Whether loopback counts as an address. Such connections come from a proxy on the same
    /// machine or from tests.
    public var countsLoopback = false
    /// The networks of trusted proxies. A proxy there may name the client's address, in a PROXY
    /// protocol header or in `X-Forwarded-For`.
    public var proxies: [AddressNetwork] = []
    /// Whether connections from `proxies` begin with a PROXY protocol header.
    public var proxyProtocol: ProxyProtocolUse?
    /// Whether a connection beyond these limits may show that a signed user returns to a seat on it.
    public var admitsReturns = false
    /// How many refused connections may wait for that, or for a 503 response.
    public var refusalsMax = 256
    /// How many bytes are read from one client in a turn of the event loop. Messages have about 100.
    public var readBytesMax = 8192
    /// How often an event loop checks the deadlines of its connections, and so the precision of all
    /// times here.
    public var tickInterval = Duration.milliseconds(100)

    public init() {}
}
