internal import Game
internal import JSON

/// The JSON members in the body of an action's request.
struct ActionFields {
    private let value: JSONValue

    /// An empty body means `{}`.
    init(_ body: [UInt8]) throws(AdminRequestError) {
        guard !body.isEmpty else {
            value = .object([])
            return
        }
        do {
            value = try JSONValue.parse(body, depthMax: 4)
        } catch {
            throw .invalid("\(error)")
        }
        guard value.members != nil else { throw .invalid("the body must be an object") }
    }

    func required(_ key: StaticString) throws(AdminRequestError) -> String {
        guard let text = try optional(key) else { throw .invalid("needs \"\(key)\"") }
        return text
    }

    /// False if the field is missing.
    func flag(_ key: StaticString) throws(AdminRequestError) -> Bool {
        guard let field = value["\(key)"], !field.isNull else { return false }
        guard let flag = field.bool else { throw .invalid("\"\(key)\" must be true or false") }
        return flag
    }

    func optional(_ key: StaticString) throws(AdminRequestError) -> String? {
        guard let field = value["\(key)"], !field.isNull else { return nil }
        guard let text = field.string, !text.isEmpty else {
            throw .invalid("\"\(key)\" must be text")
        }
        return text
    }

    /// Whether the body has this field, even if it is null.
    func contains(_ key: StaticString) -> Bool { value["\(key)"] != nil }

    /// A field with one line of visible text; nil if it is missing.
    ///
    /// - Parameter what: what the text is, for the error.
    func line(
        _ key: StaticString, _ what: String, bytesMax: Int
    ) throws(AdminRequestError) -> String? {
        guard let text = try optional(key) else { return nil }
        guard text.utf8.count <= bytesMax,
            text.unicodeScalars.allSatisfy({ $0.properties.generalCategory != .control }),
            PlayerText.isVisible(text)
        else {
            throw .invalid(
                "\(what) must have 1 to \(bytesMax) bytes, visible text and no line break")
        }
        return text
    }
}
