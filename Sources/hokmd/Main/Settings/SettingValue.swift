import YAML

/// A type whose values an option can have.
protocol SettingValue: Sendable {
    /// The form of a value for help texts, such as `HOST:PORT`.
    static var placeholder: String { get }
    init(text: String) throws(InvalidValue)
    /// The value as text, which `init(text:)` reads back.
    var text: String { get }
}

/// Why a value was refused. The caller adds where the value came from.
struct InvalidValue: Error, Equatable {
    let reason: String
    /// The index of the refused value, if there are several.
    let index: Int

    init(_ reason: String, index: Int = 0) {
        self.reason = reason
        self.index = index
    }

    init(_ text: String, expected: String) {
        self.init("\(quoted(text)) where \(expected) is expected")
    }
}

extension Int: SettingValue {
    static var placeholder: String { "N" }

    init(text: String) throws(InvalidValue) {
        guard !text.hasPrefix("+"), let value = Int(text) else {
            throw InvalidValue(text, expected: "a whole number")
        }
        self = value
    }

    var text: String { String(self) }
}

extension Bool: SettingValue {
    static var placeholder: String { "true|false" }

    init(text: String) throws(InvalidValue) {
        // Shells and unit files often use 1 and 0.
        guard let value = Bool(word: text) ?? ["1": true, "0": false][text] else {
            throw InvalidValue(text, expected: "true or false")
        }
        self = value
    }

    var text: String { self ? "true" : "false" }
}

extension SettingValue where Self: RawRepresentable<String> & CaseIterable {
    static var placeholder: String { allCases.map(\.rawValue).joined(separator: "|") }

    init(text: String) throws(InvalidValue) {
        guard let value = Self(rawValue: text.lowercased()) else {
            throw InvalidValue(text, expected: "one of \(Self.placeholder)")
        }
        self = value
    }

    var text: String { rawValue }
}
