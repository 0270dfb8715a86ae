internal import Keys
internal import Logging
internal import NIOCore
internal import Sockets

/// The keys, TLS contexts and handshake limits of a hub's links.
struct LinkTLS {
    /// Incoming and outgoing handshakes are limited separately, so that a flood of incoming ones
    /// does not delay the outgoing ones.
    let accepting: TLSLoop
    private let dialling: TLSLoop
    /// A `TLSLoop` has one timeout for all its handshakes.
    private let patientDialling: TLSLoop
    /// The link keys of the current keyring. A handshake may have started with an earlier one.
    private(set) var keys: LinkKeys
    private var acceptingContext: TLSContext
    private var diallingContext: TLSContext

    init(
        eventLoop: any EventLoop, keyring: Keyring, handshakeTimeMax: Duration,
        incomingHandshakesMax: Int, logger: Logger
    ) throws(TLSError) {
        keys = LinkKeys(keyring: keyring)
        acceptingContext = try TLSContext.accepting(keys)
        diallingContext = try TLSContext.dialling(keys)
        var handshakes = TLSLimits()
        handshakes.handshakeTimeMax = handshakeTimeMax
        handshakes.handshakeBytesMax = 8 << 10
        func loop(with limits: TLSLimits) -> TLSLoop {
            TLSLoop(eventLoop: eventLoop, limits: limits, logger: logger)
        }
        dialling = loop(with: handshakes)
        handshakes.handshakeTimeMax *= LinkTiming.patience
        patientDialling = loop(with: handshakes)
        handshakes.handshakesMax = incomingHandshakesMax
        accepting = loop(with: handshakes)
    }

    /// Replaces the keys. After an error the old ones stay in use.
    mutating func update(keyring: Keyring) throws(TLSError) {
        let keys = LinkKeys(keyring: keyring)
        let contexts = (try TLSContext.accepting(keys), try TLSContext.dialling(keys))
        (acceptingContext, diallingContext) = contexts
        self.keys = keys
    }

    func handler(for role: LinkMachine.Role, isPatient: Bool) throws(TLSError) -> TLSHandler {
        if role == .accepted { return try TLSHandler(acceptingContext, loop: accepting) }
        return try TLSHandler(diallingContext, loop: isPatient ? patientDialling : dialling)
    }
}
