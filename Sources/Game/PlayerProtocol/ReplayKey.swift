internal import Core
package import Game

/// The right to see the record of one match that has ended. A balancer serves it to any holder of the sealed key.
package struct ReplayKey: Equatable, Sendable {
    package let match: String
    /// Set in the key of a user who has played the match. It also lets that user report the others.
    package let seat: Seat?

    package init(match: String, seat: Seat? = nil) {
        self.match = match
        self.seat = seat
    }

    package func sealed(by tokens: SeatTokens) -> String {
        var writer = WireWriter()
        writer.text(match)
        if let seat { writer.byte(seat.rawValue) }
        return tokens.seal(replay: writer.bytes)
    }

    /// Nil if the text is no key of this cluster.
    package init?(_ text: String, openedBy tokens: SeatTokens) {
        guard let bytes = tokens.open(replay: text) else { return nil }
        var reader = WireReader(bytes.span.bytes)
        guard let match = try? reader.text(maxBytes: SiteID.bytesMax) else { return nil }
        self.init(match: match, seat: try? Seat(from: &reader))
    }
}
