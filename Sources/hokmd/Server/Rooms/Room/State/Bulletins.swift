internal import Core
internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// The messages that describe a room beside its table, and which sessions have them.
///
/// They are no events and have no history. A session gets the present content when it attaches and
/// after each change, so a new owner simply sends them again.
struct Bulletins {
    enum Kind { case latecomers, spectators, countdown, forfeits, people, timeLimit }

    enum Content: Equatable {
        case latecomers(Latecomers)
        case spectators(SpectatorList)
        case countdown(until: Instant?, bringsBots: Bool)
        /// The clock of each seat, and the users who have forfeited.
        case forfeits([ChessClock], timeBank: Duration, [Forfeiter])
        /// The number and the badge of each seat's player.
        case people([UInt64?], [Badge?])
        case timeLimit(secondsLeft: [Int64])

        var kind: Kind {
            switch self {
            case .latecomers: .latecomers
            case .spectators: .spectators
            case .countdown: .countdown
            case .forfeits: .forfeits
            case .people: .people
            case .timeLimit: .timeLimit
            }
        }

        func json(at now: Instant) -> [UInt8] {
            switch self {
            case .latecomers(let latecomers): latecomers.json()
            case .spectators(let list): list.json()
            case .people(let numbers, let badges): ServerMessage.people(numbers, badges: badges)
            case .timeLimit(let seconds): ServerMessage.timeLimit(secondsLeft: seconds)
            case .countdown(let time, let bringsBots):
                ServerMessage.countdown(
                    time.map { ($0 - now).wholeMilliseconds }, bringsBots: bringsBots)
            case .forfeits(let clocks, let bank, let forfeits):
                ServerMessage.forfeit(
                    banks: clocks.map {
                        ($0.left(of: bank, now: now).wholeMilliseconds, $0.end != nil)
                    },
                    forfeits: forfeits)
            }
        }
    }

    private var latest: [(content: Content, informed: [SessionID])] = []

    func has(_ kind: Kind) -> Bool { latest.contains { $0.content.kind == kind } }

    mutating func forget(_ session: SessionID) {
        for index in latest.indices { latest[index].informed.removeAll { $0 == session } }
    }

    /// Returns the connections that lack this content, and counts them as informed.
    mutating func update(_ content: Content, for connections: [Connection]) -> [Connection] {
        let informed = latest.first { $0.content == content }?.informed ?? []
        let receivers = connections.filter { !informed.contains($0.session) }
        guard !receivers.isEmpty else { return [] }
        latest.removeAll { $0.content.kind == content.kind }
        latest.append((content, connections.map(\.session)))
        return receivers
    }
}
