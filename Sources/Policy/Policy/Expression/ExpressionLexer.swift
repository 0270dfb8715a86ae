/// The reason why an expression is invalid, with the position of the error.
package struct ExpressionError: Error, Equatable {
    /// The position in Unicode scalars from the start of the expression.
    package let offset: Int
    package let reason: String
}

/// A token of an expression.
struct Token: Equatable {
    enum Kind: Equatable {
        case number(Double, unit: String)
        case name(String)
        /// A parenthesis, comma, operator or comparison, in ASCII spelling.
        case symbol(String)
        case end
    }

    let kind: Kind
    let offset: Int
}

/// Splits an expression into tokens.
struct ExpressionLexer {
    private let scalars: [Unicode.Scalar]
    private var position = 0

    private static let units = ["/min", "/h", "/s", "ms", "%", "s", "m", "h", "d"]
    private static let spellings: [Unicode.Scalar: String] = [
        "+": "+", "-": "-", "−": "-", "*": "*", "×": "*", "·": "*", "/": "/", "÷": "/", "(": "(",
        ")": ")", ",": ",", "≥": ">=", "≤": "<=",
    ]

    init(_ text: String) throws(ExpressionError) {
        guard text.utf8.count <= PolicyLimits.expressionBytesMax else {
            throw ExpressionError(
                offset: 0, reason: "longer than \(PolicyLimits.expressionBytesMax) bytes")
        }
        scalars = Array(text.unicodeScalars)
    }

    mutating func next() throws(ExpressionError) -> Token {
        while position < scalars.count, scalars[position] == " " { position += 1 }
        let start = position
        guard position < scalars.count else { return Token(kind: .end, offset: start) }
        let scalar = scalars[position]
        if Self.isDigit(scalar) { return try number() }
        if Self.isLetter(scalar) { return Token(kind: .name(word()), offset: start) }
        position += 1
        if scalar == ">" || scalar == "<" {
            var symbol = String(scalar)
            if position < scalars.count, scalars[position] == "=" {
                symbol += "="
                position += 1
            }
            return Token(kind: .symbol(symbol), offset: start)
        }
        guard let symbol = Self.spellings[scalar] else {
            throw ExpressionError(
                offset: start, reason: "unexpected character")
        }
        return Token(kind: .symbol(symbol), offset: start)
    }

    private mutating func number() throws(ExpressionError) -> Token {
        let start = position
        let text = take { Self.isDigit($0) || $0 == "." }
        guard let value = Double(text), value.isFinite, text.last != "." else {
            throw ExpressionError(offset: start, reason: "'\(text)' is not a number")
        }
        return Token(kind: .number(value, unit: unit()), offset: start)
    }

    /// Reads the unit directly after a number; returns "" if there is none. In `100/min(…)`, the
    /// `/min` is not a unit but a division by a call.
    private mutating func unit() -> String {
        for unit in Self.units {
            let letters = Array(unit.unicodeScalars)
            let end = position + letters.count
            guard end <= scalars.count, scalars[position..<end].elementsEqual(letters) else {
                continue
            }
            if unit != "%", end < scalars.count,
                Self.isLetter(scalars[end]) || Self.isDigit(scalars[end]) || scalars[end] == "("
            {
                continue
            }
            position = end
            return unit
        }
        return ""
    }

    private mutating func word() -> String { take { Self.isLetter($0) || Self.isDigit($0) } }

    private mutating func take(while isPart: (Unicode.Scalar) -> Bool) -> String {
        let part = scalars[position...].prefix(while: isPart)
        position += part.count
        return String(String.UnicodeScalarView(part))
    }

    private static func isDigit(_ scalar: Unicode.Scalar) -> Bool {
        ("0"..."9").contains(scalar)
    }

    private static func isLetter(_ scalar: Unicode.Scalar) -> Bool {
        ("a"..."z").contains(scalar) || ("A"..."Z").contains(scalar) || scalar == "_"
    }
}
