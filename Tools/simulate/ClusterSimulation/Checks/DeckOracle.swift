internal import Game
internal import Link
internal import RoomMessages

/// Knows the real cards of each table and checks that no seat receives one that it may not see
/// (invariant R5).
///
/// It computes the deal from the table's secret. It does not use the table's events or the messages
/// that are made for players, since these may be wrong. From the table it takes only the progress
/// of the match and the cards that were played.
struct DeckOracle {
    /// The state of a match at one version.
    fileprivate struct MatchState {
        var version: UInt64
        let hand: Int
        let isTrumpNamed: Bool
        let isOver: Bool
        /// The cards that are public: those played in this hand, those of the hand that has just
        /// ended, and those drawn to choose the first hakem.
        let open: CardSet
        let hakem: Seat?
        /// The hands that have ended since the state before. A frame of an earlier version may be of these.
        let endedHands: Range<Int>
        /// Whether no session has received this state. After a takeover, the new owner may reach a
        /// different one.
        var isUnsent = false
    }

    fileprivate struct Match {
        let secret: Seed
        /// Sorted by version.
        var states: [MatchState] = []
        /// The server that runs the match, and since which of its takeovers.
        var runner: Runner
        /// The newest version that any session has received. Versions up to it can't change any
        /// more.
        var sentVersion: UInt64 = 0
        /// The cards that each seat is dealt, by the number of the hand.
        var deals: [Int: Deal] = [:]
    }

    fileprivate struct Deal {
        var hands = [CardSet](repeating: CardSet(), count: 4)
        var first = CardSet()
        var seed: [UInt8] = []

        /// Deals as the rules say: 5, 4 and 4 cards to each seat, from the hakem to the right.
        init(_ seed: Seed, hakem: Seat) {
            let deck = Shuffle.deck(from: seed)
            self.seed = Array(Hex.encode(seed.bytes).utf8)
            first = CardSet(deck[..<5])
            var next = 0
            for packet in [5, 4, 4] {
                for offset in 0..<4 {
                    for card in deck[next..<next + packet] {
                        hands[hakem.advanced(by: offset).index].insert(card)
                    }
                    next += packet
                }
            }
        }
    }

    /// A server and the number of its takeovers: after a takeover, its state of a room may differ
    /// from its earlier one.
    struct Runner: Equatable {
        let server: ServerInstance
        let takeovers: Int
    }

    private var matches: [UInt64: Match] = [:]
    private var seats: [RoomOracle.Recipient: Seat] = [:]
    /// The number of checked frames.
    private(set) var checked = 0

    /// Whether `learn` must be called with the table's state at this version.
    func lacks(_ version: UInt64, of instance: UInt64, at runner: Runner) -> Bool {
        guard let match = matches[instance] else { return true }
        return match.runner != runner || (match.states.last?.version ?? 0) < version
    }

    mutating func learn(_ table: Table, _ instance: UInt64, at runner: Runner) {
        let version = table.version
        if matches[instance]?.runner != runner { matches[instance]?.move(to: runner) }
        guard lacks(version, of: instance, at: runner) else { return }
        let position = table.position
        // Removed from the dictionary, so that its array is not copied with each new state.
        var match =
            matches.removeValue(forKey: instance)
            ?? Match(secret: table.identity.secret, runner: runner)
        let before = match.states.last
        let isUnsent = before?.isUnsent ?? false
        let isNewHand = position.handNumber > (before?.hand ?? 0) || isUnsent
        if isNewHand, let hakem = position.hakem {
            match.deals[position.handNumber] = Deal(
                match.secret.subkey(position.handNumber), hakem: hakem)
        }
        var isOver = false
        if case .over = position.phase { isOver = true }
        var open = isNewHand || isOver ? CardSet(position.lastPlays) : CardSet()
        if let plays = position.hand?.plays { open = open.union(CardSet(plays)) }
        if isNewHand, (before?.hand ?? 0) == 0 || isUnsent && position.handNumber == 1 {
            let draw = Shuffle.hakemDraw(from: match.secret.subkey(0))
            open = open.union(CardSet(draw.map(\.card)))
        }
        match.states.append(
            MatchState(
                version: version, hand: position.handNumber,
                isTrumpNamed: position.hand?.trump != nil, isOver: isOver, open: open,
                hakem: position.hakem,
                endedHands: min(
                    max(1, before?.hand ?? 0), position.handNumber)..<position.handNumber))
        matches[instance] = match
    }

    mutating func forget(_ instance: UInt64) { matches[instance] = nil }

    mutating func attached(_ recipient: RoomOracle.Recipient, as seat: Seat?) {
        seats[recipient] = seat
    }

    /// Describes the first card or seed in a message that one of its receivers may not know.
    /// Returns nil if there is none.
    mutating func leak(
        in message: [UInt8], to audience: [SessionID], by server: ServerInstance, version: UInt64,
        of instance: UInt64
    ) -> String? {
        checked += 1
        if let sentVersion = matches[instance]?.sentVersion, sentVersion < version {
            matches[instance]?.sentVersion = version
        }
        guard let match = matches[instance], let state = match.state(at: version) else {
            return nil
        }
        let shown = Self.cards(in: message)
        if !shown.isEmpty {
            for session in audience {
                let seat = seats[RoomOracle.Recipient(server: server, session: session)]
                var secret = shown.subtracting(match.known(to: seat, at: state))
                if version < state.version || state.isUnsent {
                    for hand in state.endedHands {
                        secret = secret.subtracting(match.known(to: seat, ofEnded: hand, at: state))
                    }
                }
                if let card = secret.lowest {
                    return "\(seat.map { "seat \($0.index)" } ?? "a spectator") is told of \(card)"
                }
            }
        }
        guard !state.isOver, let seed = match.deals[state.hand]?.seed,
            EventDigest.contains(seed, in: message)
        else { return nil }
        return "the seed of the running hand \(state.hand)"
    }

    /// Returns a card that this seat may not know, for an injected bug.
    func hiddenCard(
        to recipient: RoomOracle.Recipient, version: UInt64, of instance: UInt64
    ) -> Card? {
        guard let match = matches[instance], let state = match.state(at: version),
            !state.isOver, state.hand > 0
        else { return nil }
        return CardSet.full.subtracting(match.known(to: seats[recipient], at: state)).highest
    }

    /// All cards in a message: every string in quotation marks that names one.
    private static func cards(in message: [UInt8]) -> CardSet {
        var cards = CardSet()
        message.withUnsafeBufferPointer { bytes in
            var index = 3
            while index < bytes.count {
                defer { index += 1 }
                guard bytes[index] == quote, bytes[index - 3] == quote,
                    let card = Card(rank: bytes[index - 2], suit: bytes[index - 1])
                else { continue }
                cards.insert(card)
            }
        }
        return cards
    }

    private static let quote = UInt8(ascii: "\"")
}

extension DeckOracle.Match {
    /// Changes the server that runs the match. States that no session received may be lost with the
    /// former server, so they are dropped.
    fileprivate mutating func move(to runner: DeckOracle.Runner) {
        self.runner = runner
        guard let first = states.firstIndex(where: { $0.version > sentVersion }) else { return }
        states.removeSubrange((first + 1)...)
        states[first].version = sentVersion
        states[first].isUnsent = true
        if first > 0, states[first - 1].version == sentVersion { states.remove(at: first) }
    }

    /// Returns the first known state at or after a version, since a table may advance by several
    /// versions at once.
    fileprivate func state(at version: UInt64) -> DeckOracle.MatchState? {
        var low = 0
        var high = states.count
        while low < high {
            let middle = (low + high) / 2
            if states[middle].version < version { low = middle + 1 } else { high = middle }
        }
        return low < states.count ? states[low] : states.last
    }

    fileprivate func known(to seat: Seat?, at state: DeckOracle.MatchState) -> CardSet {
        guard let seat, let deal = deals[state.hand] else { return state.open }
        if state.isTrumpNamed || state.isOver { return state.open.union(deal.hands[seat.index]) }
        return seat == state.hakem ? state.open.union(deal.first) : state.open
    }

    /// The table keeps only the plays of the latest hand that has ended. Those of an earlier one may
    /// have been any cards, and its seed is public by now.
    fileprivate func known(to seat: Seat?, ofEnded hand: Int, at state: DeckOracle.MatchState)
        -> CardSet
    {
        guard hand == state.hand - 1, !state.isOver, let deal = deals[hand] else { return .full }
        return seat.map { deal.hands[$0.index] } ?? CardSet()
    }
}

extension CardSet {
    fileprivate init(_ plays: Plays) {
        self.init()
        for index in 0..<plays.count { insert(plays[index].card) }
    }
}
