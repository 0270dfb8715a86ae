internal import Core

extension YAMLNode {
    /// Whether the value is empty, `~` or `null`.
    package var isNull: Bool {
        guard case .scalar(let text, .plain) = content else { return false }
        return ["", "~", "null", "Null", "NULL"].contains(text)
    }

    /// Returns the text as written in the file: a plain `07` is the text `07`.
    package func string() throws(YAMLError) -> String {
        guard case .scalar(let text, _) = content, !isNull else { throw expected("text") }
        return text
    }

    /// Returns a decimal integer. Leading zeros are an error, because YAML 1.1 reads such numbers
    /// as octal and people do not.
    package func int(in range: ClosedRange<Int> = .min ... .max) throws(YAMLError) -> Int {
        guard case .scalar(let text, .plain) = content, isDecimal(text), let value = Int(text)
        else { throw expected("a whole number") }
        guard range.contains(value) else {
            throw YAMLError(
                at: mark, "\(value) is not between \(range.lowerBound) and \(range.upperBound)")
        }
        return value
    }

    /// Returns a finite decimal number, with or without a fraction or an exponent.
    package func double(in range: ClosedRange<Double>? = nil) throws(YAMLError) -> Double {
        guard case .scalar(let text, .plain) = content,
            text.utf8.allSatisfy({ "0123456789.eE+-".utf8.contains($0) }),
            let value = Double(text), value.isFinite
        else { throw expected("a number") }
        if let range, !range.contains(value) {
            throw YAMLError(
                at: mark, "\(value) is not between \(range.lowerBound) and \(range.upperBound)")
        }
        return value
    }

    /// Returns a Boolean value, as parsed by `Bool.init(word:)`.
    package func bool() throws(YAMLError) -> Bool {
        guard case .scalar(let text, .plain) = content, let value = Bool(word: text) else {
            throw expected("true or false")
        }
        return value
    }

    /// Returns a time with its unit, such as `500ms` or `1.5h`; see `Duration.init(text:)`.
    package func duration() throws(YAMLError) -> Duration {
        guard case .scalar(let text, _) = content, let value = Duration(text: text) else {
            throw expected("a time with its unit, such as 500ms, 20s, 5m, 2h or 7d")
        }
        return value
    }

    package func sequence() throws(YAMLError) -> [YAMLNode] {
        guard case .sequence(let elements) = content else { throw expected("a list") }
        return elements
    }

    package func mapping() throws(YAMLError) -> [Entry] {
        guard case .mapping(let entries) = content else { throw expected("keys with values") }
        return entries
    }

    /// Returns the entries, or throws an error if a key is not one of `known`.
    package func mapping(allowedKeys known: [String]) throws(YAMLError) -> [Entry] {
        let entries = try mapping()
        for entry in entries where !known.contains(entry.key) {
            let hint =
                nearest(to: entry.key, in: known).map { "did you mean \($0)?" }
                ?? "known here: \(known.joined(separator: ", "))"
            throw YAMLError(at: entry.keyMark, "unknown key \(quoted(entry.key)); \(hint)")
        }
        return entries
    }

    /// Returns the value of a key, or `nil` if this is not a mapping or the key is missing.
    package subscript(key: String) -> YAMLNode? {
        guard case .mapping(let entries) = content else { return nil }
        return entries.first { $0.key == key }?.value
    }

    /// Returns the error for a value of the wrong kind. It names the expected and the actual value.
    package func expected(_ what: String) -> YAMLError {
        let found =
            switch content {
            case .scalar where isNull: "nothing"
            case .scalar(let text, .plain): quoted(text)
            case .scalar(let text, .quoted): "the text \(quoted(text))"
            case .sequence: "a list"
            case .mapping: "keys with values"
            }
        return YAMLError(at: mark, "\(found) where \(what) is expected")
    }

    private func isDecimal(_ text: String) -> Bool {
        let digits = text.utf8.first == UInt8(ascii: "-") ? text.dropFirst() : text[...]
        guard let first = digits.utf8.first, digits.utf8.allSatisfy({ (0x30...0x39).contains($0) })
        else { return false }
        return first != UInt8(ascii: "0") || digits.utf8.count == 1
    }
}

extension Bool {
    /// Parses `true`, `yes` and `on`, or `false`, `no` and `off`, in any case. These are the words
    /// of YAML 1.1, of which YAML 1.2 keeps only the first pair. They are converted only where a
    /// Boolean value is expected, so `no` can still be a name.
    package init?(word: String) {
        switch word.lowercased() {
        case "true", "yes", "on": self = true
        case "false", "no", "off": self = false
        default: return nil
        }
    }
}
