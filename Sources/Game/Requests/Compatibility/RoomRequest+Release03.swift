internal import Game

// The released library `PlayerProtocol` has only the tags up to `silent`. It shows the next five requests as the
// `replay` of a hand that no match has, as release 0.3.0 did. No later request is added here.
extension RoomRequest {
    /// The parser limits a client's `replay` to this hand, so that it never means another request.
    public static let handMax = firstNumbered - 1
    private static let firstNumbered = 1 << 29
    public static let firstTicket = 1 << 30
    private static let numbered: [Self] = [
        .concede(true), .concede(false), .claim, .drawPartners, .strength(.easy),
        .strength(.normal), .strength(.strong),
    ]

    /// The request as release 0.3.0 reads it; nil if that release lacks it.
    public var forRelease03: Self? {
        switch self {
        case .sit, .arrange, .remove, .options, .start, .again, .back, .replay, .report, .silent:
            self
        case .admit(let ticket): .replay(hand: Self.firstTicket + ticket)
        default: Self.numbered.firstIndex(of: self).map { .replay(hand: Self.firstNumbered + $0) }
        }
    }

    /// What release 0.3.0 means by this request.
    public var fromRelease03: Self {
        guard case .replay(let hand) = self, hand > Self.handMax else { return self }
        if hand >= Self.firstTicket { return .admit(ticket: hand - Self.firstTicket) }
        return Self.numbered.dropFirst(hand - Self.firstNumbered).first ?? self
    }
}

extension RoomRequest.Tag {
    var hasLength: Bool { rawValue > Self.silent.rawValue }
}
