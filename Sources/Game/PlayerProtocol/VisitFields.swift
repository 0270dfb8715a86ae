internal import JSON

/// The raw fields of a `visit` message.
struct VisitFields {
    private var visitor = ""
    private var days: Int?

    private static let visitorLengthRange = 16...64
    /// Up to a hundred years.
    private static let daysRange = 0...36_500

    mutating func read(_ scanner: inout JSONScanner) throws(JSONError) {
        if scanner.key(is: "visitor") { visitor = try scanner.string() }
        if scanner.key(is: "days") { days = try scanner.int(in: Self.daysRange) }
    }

    func body() throws(ClientMessageError) -> ClientMessage.Body {
        guard Self.visitorLengthRange.contains(visitor.utf8.count),
            visitor.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "_-".contains($0)) })
        else { throw .wrong("visitor", "must have 16 to 64 letters, digits, _ and -") }
        return .visit(id: visitor, daysSinceLast: days)
    }
}
