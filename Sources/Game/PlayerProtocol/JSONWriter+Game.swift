internal import Game
internal import JSON

// The fields that several messages have.
extension JSONWriter {
    mutating func type(_ name: StaticString) {
        key("type")
        word(name)
    }

    mutating func seat(_ name: StaticString, _ seat: Seat?) {
        key(name)
        if let seat { int(seat.rawValue) } else { null() }
    }

    mutating func counts(_ name: StaticString, _ counts: TeamCounts) {
        key(name)
        beginArray()
        int(counts.even)
        int(counts.odd)
        if let third = counts.third { int(third) }
        endArray()
    }

    mutating func suit(_ name: StaticString, _ suit: Suit?) {
        key(name)
        if let suit { raw([UInt8(ascii: "\""), suit.letter, UInt8(ascii: "\"")]) } else { null() }
    }

    mutating func card(_ card: Card) {
        let (rank, suit) = card.ascii
        word(rank, suit)
    }

    mutating func cards(_ name: StaticString, _ cards: CardSet) {
        key(name)
        beginArray()
        for each in cards { card(each) }
        endArray()
    }
}
