package import JSON

/// Values in the answers and records of histories. An unknown value is `null`.
extension JSONValue {
    /// A number with at most `digits` decimals, which keeps long series short.
    package static func rounded(_ value: Double?, digits: Int = 0) -> JSONValue {
        guard let value, abs(value) < 1e15 else { return .null }
        let scale = (0..<digits).reduce(1.0) { scale, _ in scale * 10 }
        let rounded = (value * scale).rounded() / scale
        return Int64(exactly: rounded).map(JSONValue.int) ?? .double(rounded)
    }

    package static func money(_ amount: Double?) -> JSONValue { rounded(amount, digits: 6) }
    package static func count(_ count: Int?) -> JSONValue { count.map { .int(Int64($0)) } ?? .null }
    package static func text(_ text: String?) -> JSONValue { text.map(JSONValue.string) ?? .null }

    /// This object without the members that are `null`.
    package var withoutNulls: JSONValue { .object((members ?? []).filter { !$0.value.isNull }) }

    /// This object with more members at its end.
    package func adding(_ more: [(String, JSONValue)]) -> JSONValue {
        .object((members ?? []) + more.map(Member.init))
    }
}
