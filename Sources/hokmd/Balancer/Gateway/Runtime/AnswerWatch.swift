internal import Core
internal import PlayerProtocol

/// Measures the availability for one player: whether moves and requests for a place are answered
/// within a second.
///
/// Each request counts once. It is missed as soon as its second is over, because its answer may
/// never come. It does not count if the client goes away earlier, so a client can't cause a miss.
struct AnswerWatch {
    private struct Request {
        /// The index of a move's input, or `placeIndex`.
        let index: UInt64
        let dueAt: Instant
    }

    private let counters: GatewayCounters
    /// The requests that are neither answered nor overdue, oldest first. The array keeps its
    /// capacity, so a move allocates nothing.
    private var open: [Request] = []
    /// Stays set when the request is overdue or queued, since it can still end in a server error.
    private var isPlaceAsked = false
    /// The newest overdue request that has no answer yet.
    private var overdue: UInt64?
    private var isPaused = false
    /// The beginning of a wait of more than `timeMax`: for an answer, or in a paused game.
    private var waitingSince = Instant.never
    private(set) var longestWait = Duration.zero

    static let timeMax = Duration.seconds(1)
    /// Inputs are numbered from 1.
    private static let placeIndex: UInt64 = 0

    init(counters: GatewayCounters) { self.counters = counters }

    /// When `tick` must be called next.
    var deadline: Instant { open.first?.dueAt ?? .never }

    mutating func record(_ step: RequestStep, now: Instant) {
        switch step {
        case .placeAsked:
            isPlaceAsked = true
            begin(Self.placeIndex, now: now)
        case .moveSent(let index): begin(index, now: now)
        case .queued: end(Self.placeIndex, isServed: true, now: now)
        case .moveAnswered(let index): end(index, isServed: true, now: now)
        case .seatLeft: counters.count(.seatsLeft)
        case .placed: break
        case .paused(let isPaused):
            self.isPaused = isPaused
            // Players are told of a pause when it has lasted for this long.
            if isPaused { waitingSince = min(waitingSince, now - Self.timeMax) }
        }
    }

    /// Returns the length of a long wait that has ended since the previous call.
    mutating func takeEndedWait(now: Instant) -> Duration? {
        guard waitingSince != .never, overdue == nil, !isPaused else { return nil }
        let wait = now - exchange(&waitingSince, with: .never)
        longestWait = max(longestWait, wait)
        return wait
    }

    /// Handles the answer to a request for a place.
    mutating func answered(_ refusal: ErrorCode?, now: Instant) {
        guard isPlaceAsked else { return }
        isPlaceAsked = false
        let isServerError = refusal == .unavailable || refusal == .overloaded
        if isServerError { counters.count(.serverErrors) }
        end(Self.placeIndex, isServed: !isServerError, now: now)
    }

    mutating func tick(now: Instant) {
        while let first = open.first, first.dueAt <= now {
            open.remove(at: 0)
            overdue = first.index
            waitingSince = min(waitingSince, first.dueAt - Self.timeMax)
            counters.count(.answersMissed)
        }
    }

    /// Handles the end of the session.
    ///
    /// - Parameter code: the session's close code; nil if the client closed the connection.
    mutating func closed(_ code: CloseCode?, now: Instant) {
        if code == .tryLater { counters.count(.serverErrors) }
        tick(now: now)
        if code == .tryLater || code == .restart {
            for _ in open { counters.count(.answersMissed) }
        }
        open = []
        overdue = nil
        isPaused = false
    }

    private mutating func begin(_ index: UInt64, now: Instant) {
        open.append(Request(index: index, dueAt: now.advanced(by: Self.timeMax)))
    }

    private mutating func end(_ index: UInt64, isServed: Bool, now: Instant) {
        tick(now: now)
        if overdue == index { overdue = nil }
        guard let place = open.firstIndex(where: { $0.index == index }) else { return }
        longestWait = max(longestWait, now - (open.remove(at: place).dueAt - Self.timeMax))
        counters.count(isServed ? .answeredInTime : .answersMissed)
    }
}
