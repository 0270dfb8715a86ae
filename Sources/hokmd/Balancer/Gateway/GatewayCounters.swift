internal import Synchronization

/// The event counters of one event loop. Only that loop writes them; any thread may read them.
public final class GatewayCounters: Sendable {
    public enum Event: Int, CaseIterable, Sendable {
        case connections
        case requests
        case upgrades
        case messages
        case refusedConnectionLimit
        case refusedAddressLimit
        case refusedOverload
        case refusedOrigin
        case refusedUpgrade
        case badRequests
        case badProxyHeaders
        case headTimeouts
        case headsTooLarge
        case protocolErrors
        case messagesTooBig
        case binaryRefused
        case invalidText
        case slowReaders
        case silent
        case lost
        case rateLimited
        case tooManyMessages
        case idle
        case heldTooLong
        case lossNotices
        case refusedRoomLimit
        case refusedTryLimit
        case namesRefused
        case chatRefused
        case namesReported
        /// Every `error` message to a player, also those of rooms.
        case errorsSent
        case resumesOk
        /// The seat or its room no longer exists, which is normal after a match.
        case resumesBadToken
        case resumesUnavailable
        /// Each browser counts once a day.
        case visitors
        case visitorsNew
        case visitorsBackIn1Day
        /// Includes the visitors who came back after one day.
        case visitorsBackIn7Days
        /// Moves and requests for a place, as `AnswerWatch` judges them.
        case answeredInTime
        case answersMissed
        case serverErrors
        /// Players who gave up their seat with `leave`.
        case seatsLeft

        public enum Kind {
            case traffic, refusal
            /// The event measures how players use the service.
            case usage
        }

        public var kind: Kind {
            switch self {
            case .connections, .requests, .upgrades, .messages, .lost, .lossNotices: .traffic
            case .refusedConnectionLimit, .refusedAddressLimit, .refusedOrigin, .refusedUpgrade,
                .badRequests, .badProxyHeaders, .headTimeouts, .headsTooLarge, .protocolErrors,
                .messagesTooBig, .binaryRefused, .invalidText, .slowReaders, .silent, .rateLimited,
                .tooManyMessages, .idle, .heldTooLong, .refusedRoomLimit, .refusedTryLimit,
                .namesRefused, .chatRefused, .refusedOverload:
                .refusal
            case .namesReported, .resumesOk, .resumesBadToken, .resumesUnavailable, .visitors,
                .visitorsNew, .visitorsBackIn1Day, .visitorsBackIn7Days, .errorsSent,
                .answeredInTime, .answersMissed, .serverErrors, .seatsLeft:
                .usage
            }
        }

        /// The event's name within a metric's name, such as `refused_origin`.
        public var name: String {
            String(describing: self).reduce(into: "") { name, letter in
                name += letter.isUppercase ? "_" + letter.lowercased() : String(letter)
            }
        }
    }

    /// The capacity of `values`. A test checks that all events fit.
    static let slots = 64
    private let values: InlineArray<64, Atomic<UInt64>>
    private let stayHistogram = Mutex(StayHistogram())

    public init() {
        values = InlineArray { _ in Atomic(0) }
    }

    public subscript(event: Event) -> UInt64 {
        values[event.rawValue].load(ordering: .relaxed)
    }

    public var stays: StayHistogram { stayHistogram.withLock { $0 } }

    /// Counts a closed connection that was in a room for this long.
    public func count(stay: Duration) {
        stayHistogram.withLock { $0.record(stay) }
    }

    /// Adds to a counter. Only the owning event loop may call this, because it uses a load and a
    /// store, which are cheaper than an atomic addition and sufficient with one writer.
    public func count(_ event: Event, _ number: UInt64 = 1) {
        let sum = values[event.rawValue].load(ordering: .relaxed) &+ number
        values[event.rawValue].store(sum, ordering: .relaxed)
    }
}

/// How long players' connections stayed in their rooms.
public struct StayHistogram: Equatable, Sendable {
    /// The upper bounds of the buckets: from a short look to a whole evening.
    public static let boundsSeconds: [UInt64] = [10, 60, 300, 600, 1_200, 1_800, 3_600, 7_200]

    /// The stays in each bucket, not cumulative. The last bucket has no upper bound.
    public private(set) var counts = [UInt64](repeating: 0, count: boundsSeconds.count + 1)
    public private(set) var sumMilliseconds: UInt64 = 0

    public init() {}

    public mutating func record(_ stay: Duration) {
        let bucket = Self.boundsSeconds.firstIndex { stay <= .seconds($0) }
        counts[bucket ?? Self.boundsSeconds.count] += 1
        sumMilliseconds += UInt64(max(0, stay / .milliseconds(1)))
    }

    public static func + (left: Self, right: Self) -> Self {
        var sum = left
        sum.counts = zip(left.counts, right.counts).map { $0 + $1 }
        sum.sumMilliseconds += right.sumMilliseconds
        return sum
    }
}
