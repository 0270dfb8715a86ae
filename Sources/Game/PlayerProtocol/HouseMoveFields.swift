internal import Game
internal import JSON

/// The raw fields of the messages that only house rules have.
struct HouseMoveFields {
    private var call: String?
    private var card: String?
    private var keep: Bool?

    /// Reads the member at which the scanner stands, if it is one of these fields.
    mutating func read(_ scanner: inout JSONScanner) throws(JSONError) {
        if scanner.key(is: "call") { call = try scanner.string() }
        if scanner.key(is: "card") { card = try scanner.string() }
        if scanner.key(is: "keep") { keep = try scanner.bool() }
    }

    func noTrump() throws(ClientMessageError) -> HouseMove {
        guard let known = NoTrumpCall.allCases.first(where: { $0.name == call }) else {
            let names = NoTrumpCall.allCases.map(\.name).joined(separator: ", ")
            throw .wrong("call", "must be one of \(names)")
        }
        return .noTrump(known)
    }

    func discard() throws(ClientMessageError) -> HouseMove {
        guard let card else { throw .missing("card") }
        guard let known = Card(card) else { throw ClientMessageError(code: .badCard) }
        return .discard(known)
    }

    func draw() throws(ClientMessageError) -> HouseMove {
        guard let keep else { throw .missing("keep") }
        return .draw(keep: keep)
    }
}

extension HouseRules {
    /// Reads the member of `options` at which the scanner stands, if it is a house rule.
    mutating func read(_ scanner: inout JSONScanner) throws(JSONError) {
        if scanner.key(is: "players") { players = try scanner.int(in: Self.playersRange) }
        if scanner.key(is: "no_trump") { allowsNoTrump = try scanner.bool() }
        if scanner.key(is: "redeal") { allowsRedeal = try scanner.bool() }
    }
}
