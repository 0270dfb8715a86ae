package import Game

/// A request of level 2 that release 0.2.0 does not have.
///
/// Like `admit`, it travels as the `replay` of a hand that no match has.
package enum TableCall: Equatable, Sendable {
    /// Offers to give up the match. `false` withdraws the offers of the sender's team.
    case concede(Bool)
    case claim
    case drawPartners
    case strength(BotStrength)

    /// The indices are sent between nodes, so a new call goes at the end.
    package static let all: [Self] = [
        .concede(true), .concede(false), .claim, .drawPartners, .strength(.easy),
        .strength(.normal), .strength(.strong),
    ]

    /// The hand number of the first call.
    static let firstHand = TableRequest.firstTicket / 2

    package init?(_ request: TableRequest) {
        guard case .replay(let hand) = request, Self.all.indices.contains(hand - Self.firstHand)
        else { return nil }
        self = Self.all[hand - Self.firstHand]
    }

    package var request: TableRequest {
        .replay(hand: Self.firstHand + Self.all.prefix { $0 != self }.count)
    }
}
