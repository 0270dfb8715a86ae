internal import Core
package import Game
package import JSON
package import PlayerProtocol

/// A value in a site's order or token, with its path for errors. A missing member is null.
///
/// An unknown member is an error, because a misspelled `on_absence` would decide who gets a stake.
package struct SiteField {
    package struct Fault: Error {
        package let text: String

        package init(_ text: String) { self.text = text }
    }

    package let path: String
    package let value: JSONValue
    /// Whether a number may be a text. Database drivers return a decimal so, such as `"1500.00"`.
    private let takesQuotedNumbers: Bool

    /// The members that orders and the claim `hokm` have in common.
    package static let sharedNames = [
        "options", "on_absence", "time_bank", "watchers", "stake", "hints", "chat", "title",
        "time_limit",
    ]

    package init(path: String, value: JSONValue, takesQuotedNumbers: Bool = false) {
        self.path = path
        self.value = value
        self.takesQuotedNumbers = takesQuotedNumbers
    }

    package subscript(key: String) -> SiteField {
        SiteField(
            path: path.isEmpty ? key : "\(path).\(key)", value: value[key] ?? .null,
            takesQuotedNumbers: takesQuotedNumbers)
    }

    package func mustBe(_ expected: String) -> Fault { Fault("\(path) must be \(expected)") }

    /// Throws unless the value is an object that has only these members, and none twice.
    package func allow(_ keys: [String]) throws(Fault) {
        // PHP writes an empty object as `[]`.
        guard let members = value == [] ? [] : value.members else { throw mustBe("an object") }
        var seen: Set<String> = []
        for key in members.map(\.key) {
            guard keys.contains(key) else {
                let name = self[String(key.unicodeScalars.prefix(40))].path
                throw Fault("\(name) is unknown; known are \(keys.joined(separator: ", "))")
            }
            guard seen.insert(key).inserted else { throw Fault("\(self[key].path) is repeated") }
        }
    }

    /// Returns nil for null, and throws if `convert` returns nil for another value.
    package func read<Value>(
        _ expected: @autoclosure () -> String, _ convert: (JSONValue) -> Value?
    )
        throws(Fault) -> Value?
    {
        guard !value.isNull else { return nil }
        guard let converted = convert(value) else { throw mustBe(expected()) }
        return converted
    }

    package func flag() throws(Fault) -> Bool? { try read("true or false", \.bool) }

    package func userID() throws(Fault) -> String? {
        try read("a text of 1 to \(SignedUser.textBytesMax) bytes", \.userID)
    }

    var decimal: Double? {
        guard takesQuotedNumbers, let text = value.string else { return value.double }
        return (try? JSONValue.parse(Array(text.utf8)))?.double
    }

    func number(in range: ClosedRange<Int>) throws(Fault) -> Int? {
        try read("an integer from \(range.lowerBound) to \(range.upperBound)") { _ in
            decimal.flatMap { Int(exactly: $0) }.flatMap { range.contains($0) ? $0 : nil }
        }
    }

    /// - Parameter limits: the range in words.
    package func time(in range: ClosedRange<Duration>, _ limits: String) throws(Fault) -> Duration?
    {
        try read("a time from \(limits), such as 90 or \"1m30s\"") {
            let text = $0.string ?? $0.description
            return Duration(text: text.contains(where: \.isLetter) ? text : text + "s")
                .map { Duration.milliseconds($0.wholeMilliseconds) }
                .flatMap { range.contains($0) ? $0 : nil }
        }
    }

    package func choice<Value: RawRepresentable<String> & CaseIterable>() throws(Fault) -> Value? {
        try read("one of " + Value.allCases.map(\.rawValue).joined(separator: ", ")) {
            $0.string.flatMap(Value.init(rawValue:))
        }
    }

    /// Reads the member `options`.
    package func readOptions(into options: inout TableOptions) throws(Fault) {
        let field = self["options"]
        if !field.value.isNull { try field.allow(TableOption.namesOfSites) }
        try TableOption.readFromSite(into: &options) { name, range throws(Fault) in
            try field[name].number(in: range)
        } flag: { name throws(Fault) in
            try field[name].flag()
        }
    }

    package func terms(with options: TableOptions) throws(Fault) -> SiteTerms {
        var terms = SiteTerms()
        terms.timeBank = try self["time_bank"].time(in: SiteTerms.timeBankRange, "5s to 30m")
        terms.stake = try self["stake"].read("a text of 1 to 24 characters, such as \"50 coins\"") {
            $0.text.flatMap(PlayerText.checkedName)
        }
        terms.allowsHints = try self["hints"].flag() ?? true
        terms.allowsChat = try self["chat"].flag() ?? true
        terms.title = try self["title"].line(lengthMax: SiteTerms.titleLengthMax)
        terms.timeLimit = try self["time_limit"].time(in: SiteTerms.timeLimitRange, "10s to 4h")
        guard terms.timeLimit == nil || options.turnSeconds > 0 else {
            throw Fault("\(self["time_limit"].path) needs a turn_seconds above 0")
        }
        return terms
    }

    /// Reads a text that the page shows in one line.
    func line(lengthMax: Int) throws(Fault) -> String? {
        try read("a text of 1 to \(lengthMax) characters") {
            $0.text.flatMap(PlayerText.checkedChat).flatMap {
                $0.unicodeScalars.count <= lengthMax ? $0 : nil
            }
        }
    }
}
