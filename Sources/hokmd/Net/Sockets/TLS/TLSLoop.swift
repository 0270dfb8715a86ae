internal import Core
public import Logging
public import NIOCore

/// The state that the TLS connections of one event loop share: two buffers, the current handshakes,
/// their time budget and the counters. Used on that loop only.
public final class TLSLoop {
    public let eventLoop: any EventLoop
    public let limits: TLSLimits
    public internal(set) var counters = TLSCounters()
    public var budget = HandshakeBudget()

    /// The size of a record's plaintext in bytes (RFC 8446, section 5.1).
    static let recordBytesMax = 16_384

    private let socketLoop: SocketLoop?
    private let logger: Logger
    /// Called for each failed handshake, whatever the reason.
    private let failed: @Sendable () -> Void
    private var throttle = LogThrottle<String>()
    /// Shared buffers. Each is replaced by an empty one while it is in use.
    private var plaintext = ByteBuffer()
    private var ciphertext = ByteBuffer()
    /// The current handshakes by number, and their deadlines in order.
    private var handshakes: [UInt64: TLSHandler] = [:]
    private var deadlines = CircularBuffer<(number: UInt64, at: Instant)>()
    private var lastNumber: UInt64 = 0
    private var waiting = CircularBuffer<UInt64>()
    private var timer: Scheduled<Void>?
    private var timerAt = Instant.never

    public init(
        eventLoop: any EventLoop, limits: TLSLimits = TLSLimits(), logger: Logger,
        failed: @escaping @Sendable () -> Void = {}
    ) {
        self.eventLoop = eventLoop
        socketLoop = eventLoop as? SocketLoop
        self.limits = limits
        self.logger = logger
        self.failed = failed
    }

    var now: Instant { Instant(nanoseconds: Int64(eventLoop.now.uptimeNanoseconds)) }

    /// The number of current handshakes.
    public var pending: Int { handshakes.count }

    /// Counts a failed handshake. The ones that the loop itself dropped were counted before.
    func handshakeFailed(_ error: TLSError) {
        if error != .handshakeTimeout, error != .tooManyHandshakes { counters.failed += 1 }
        failed()
    }

    /// Logs an error together with the peer's address. This is the only place that logs TLS errors.
    func report(_ error: TLSError, peer: SocketAddress?) {
        let host = Address(peer)?.host ?? "unknown"
        guard let suppressed = throttle.admit("\(host) \(error)", now: now) else { return }
        logger.info(
            "tls connection failed",
            metadata: [
                "peer": "\(host)", "reason": "\(error)", "suppressed": "\(suppressed)",
            ])
    }
}

// MARK: - Buffers

extension TLSLoop {
    /// Returns the shared plaintext buffer. The caller must give it back.
    func takePlaintext() -> ByteBuffer {
        var buffer = ByteBuffer()
        swap(&buffer, &plaintext)
        buffer.clear(minimumCapacity: Self.recordBytesMax)
        return buffer
    }

    func giveBackPlaintext(_ buffer: ByteBuffer) {
        if buffer.capacity <= 2 * Self.recordBytesMax { plaintext = buffer }
    }

    func takeCiphertext() -> ByteBuffer {
        var buffer = ByteBuffer()
        swap(&buffer, &ciphertext)
        return buffer
    }

    /// Gives back a ciphertext buffer.
    ///
    /// - Parameter isShared: whether it came from `takeCiphertext`.
    /// - Returns: whether the channel still references the memory, because it has not sent
    ///   everything.
    func releaseCiphertext(_ buffer: consuming ByteBuffer, isShared: Bool) -> Bool {
        let before = buffer.withVeryUnsafeBytes { $0.baseAddress }
        // `clear` allocates new memory if the old one is still referenced.
        buffer.clear()
        let isHeld = buffer.withVeryUnsafeBytes { $0.baseAddress } != before
        if isShared, buffer.capacity <= 2 * Self.recordBytesMax { ciphertext = buffer }
        return isHeld
    }
}

// MARK: - Handshakes

extension TLSLoop {
    /// Registers a handshake. The loop calls the handler's `abort` if it does not call `end` in
    /// time.
    func begin(_ handler: TLSHandler) -> UInt64 {
        while handshakes.count >= limits.handshakesMax, let oldest = deadlines.popFirst() {
            guard let handler = handshakes.removeValue(forKey: oldest.number) else { continue }
            counters.evicted += 1
            handler.abort(.tooManyHandshakes)
        }
        lastNumber += 1
        handshakes[lastNumber] = handler
        let deadline = now.advanced(by: limits.handshakeTimeMax)
        deadlines.append((lastNumber, deadline))
        wake(at: deadline)
        return lastNumber
    }

    func end(_ number: UInt64) {
        handshakes[number] = nil
        while let first = deadlines.first, handshakes[first.number] == nil {
            deadlines.removeFirst()
        }
    }

    /// Runs a step of a handshake if the budget allows it. Otherwise the loop calls the handler's
    /// `resumeHandshake` later.
    func step(_ number: UInt64, _ body: () -> Void) {
        if limits.yieldsToPlayers, let socketLoop { budget.yield(to: socketLoop.presentDelay) }
        let start = now
        guard waiting.isEmpty, budget.mayWork(now: start) else {
            counters.deferred += 1
            waiting.append(number)
            socketLoop?.waitingHandshakes += 1
            return wake(at: budget.opensAt)
        }
        body()
        budget.spend(start.duration(to: now))
    }

    private func wake(at time: Instant) {
        guard time < timerAt else { return }
        timer?.cancel()
        timerAt = time
        let deadline = NIODeadline.uptimeNanoseconds(UInt64(max(0, time.nanoseconds)))
        timer = eventLoop.assumeIsolated().scheduleTask(deadline: deadline) { self.timerFired() }
    }

    private func timerFired() {
        timer = nil
        timerAt = .never
        resumeWaitingHandshakes()
        let now = now
        while let first = deadlines.first, first.at <= now {
            deadlines.removeFirst()
            guard let handler = handshakes.removeValue(forKey: first.number) else { continue }
            counters.timeouts += 1
            handler.abort(.handshakeTimeout)
        }
        if !waiting.isEmpty { wake(at: budget.opensAt) }
        if let first = deadlines.first { wake(at: first.at) }
    }

    private func resumeWaitingHandshakes() {
        while let number = waiting.first {
            let start = now
            guard budget.mayWork(now: start) else { return }
            waiting.removeFirst()
            socketLoop?.waitingHandshakes -= 1
            handshakes[number]?.resumeHandshake()
            budget.spend(start.duration(to: now))
        }
    }
}

/// Counters of the TLS connections of one event loop, for metrics.
public struct TLSCounters: Equatable, Sendable {
    public var handshakes: UInt64 = 0
    /// The handshakes that were shortened by a session ticket.
    public var resumed: UInt64 = 0
    public var failed: UInt64 = 0
    public var timeouts: UInt64 = 0
    /// The handshakes that were dropped in favour of newer ones.
    public var evicted: UInt64 = 0
    /// The steps of handshakes that had to wait for the budget.
    public var deferred: UInt64 = 0
    /// The connections that failed after their handshake.
    public var broken: UInt64 = 0

    public init() {}
}

/// The limits of TLS connections.
public struct TLSLimits: Sendable {
    /// The time for a handshake, from the start of the connection. A phone on a bad network needs
    /// two seconds.
    public var handshakeTimeMax = Duration.seconds(10)
    /// The number of handshakes at one time on one event loop; each takes up to 50 KiB. Above the
    /// limit, the oldest is dropped, because an honest client finishes within a few round trips.
    public var handshakesMax = 1024
    /// Whether handshakes get less time on a delayed event loop.
    public var yieldsToPlayers = false
    /// The size of the peer's part of a handshake in bytes. A ClientHello has less than 2 KiB.
    public var handshakeBytesMax = 32 << 10
    /// How many bytes may be queued until the handshake ends.
    public var queuedBytesMax = 64 << 10
    /// The debt at which a `RecordAllowance` ends a player's connection: 3,000 records of one byte,
    /// or 60 key updates. It must exceed the size of a record, whose first part has no data yet.
    public var recordDebtBytesMax = 64 << 10

    public init() {}
}
