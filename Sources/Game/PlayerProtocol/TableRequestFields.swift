internal import Game
internal import JSON

/// The raw fields that only the messages of level 2 have.
struct TableRequestFields {
    private(set) var picture: UInt8 = 0
    private var seats: [Int]?
    private(set) var isReady = true
    private(set) var hand: Int?
    private(set) var ticket: Int?

    /// Reads the scanner's current member if it belongs to this message type.
    mutating func read(
        _ scanner: inout JSONScanner, for kind: ClientMessageKind
    ) throws(JSONError) {
        if kind == .sit, scanner.key(is: "picture") {
            picture = UInt8(try scanner.int(in: Occupant.pictureRange))
        } else if kind == .again, scanner.key(is: "ready") {
            isReady = try scanner.bool()
        } else if kind == .replay, scanner.key(is: "hand") {
            hand = min(try scanner.int(in: 0...Int(Int32.max)), TableRequest.firstTicket - 1)
        } else if kind == .admit, scanner.key(is: "ticket") {
            ticket = try scanner.int(in: Latecomers.ticketRange)
        } else if kind == .arrange, scanner.key(is: "seats") {
            var indices: [Int] = []
            try scanner.enterArray()
            while scanner.nextElement() { indices.append(try scanner.int(in: 0...3)) }
            seats = indices
        }
    }

    func checkedOrder() throws(ClientMessageError) -> SeatOrder {
        guard let seats else { throw .missing("seats") }
        guard let order = SeatOrder(seats) else {
            throw .wrong("seats", "must have each seat once")
        }
        return order
    }
}
