internal import Keys
internal import Logging
internal import NIOCore
internal import Sockets

/// The keys, TLS contexts and handshake limits of a hub's links.
struct LinkTLS {
    /// Incoming and outgoing handshakes are limited separately, so that a flood of incoming ones
    /// does not delay the outgoing ones.
    let accepting: TLSLoop
    let dialling: TLSLoop
    /// The link keys of the current keyring. A handshake may have started with an earlier one.
    private(set) var keys: LinkKeys
    private var acceptingContext: TLSContext
    private var diallingContext: TLSContext

    init(
        eventLoop: any EventLoop, keyring: Keyring, handshakeTimeMax: Duration,
        incomingHandshakesMax: Int, usesOwnRecords: Bool, logger: Logger
    ) throws(TLSError) {
        keys = LinkKeys(keyring: keyring)
        acceptingContext = try TLSContext.accepting(keys)
        diallingContext = try TLSContext.dialling(keys)
        var handshakes = TLSLimits()
        handshakes.handshakeTimeMax = handshakeTimeMax
        handshakes.handshakeBytesMax = 8 << 10
        dialling = TLSLoop(
            eventLoop: eventLoop, limits: handshakes, usesOwnRecords: usesOwnRecords, logger: logger
        )
        handshakes.handshakesMax = incomingHandshakesMax
        accepting = TLSLoop(
            eventLoop: eventLoop, limits: handshakes, usesOwnRecords: usesOwnRecords, logger: logger
        )
    }

    /// Replaces the keys. After an error the old ones stay in use.
    mutating func update(keyring: Keyring) throws(TLSError) {
        let keys = LinkKeys(keyring: keyring)
        let contexts = (try TLSContext.accepting(keys), try TLSContext.dialling(keys))
        (acceptingContext, diallingContext) = contexts
        self.keys = keys
    }

    func handler(for role: LinkMachine.Role) throws(TLSError) -> TLSHandler {
        if role == .accepted { return try TLSHandler(acceptingContext, loop: accepting) }
        return try TLSHandler(diallingContext, loop: dialling)
    }
}
