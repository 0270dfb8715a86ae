internal import Game
internal import Gateway
internal import JSON
internal import PlayerProtocol
internal import Text

/// The JSON members in the body of an action's request.
struct ActionFields {
    private let value: JSONValue

    /// An empty body means `{}`.
    init(_ request: AdminRequest) throws(AdminRequestError) {
        guard request.method == .post else { throw .method("POST") }
        guard !request.body.isEmpty else {
            value = .object([])
            return
        }
        do {
            value = try JSONValue(written: request.body, depthMax: 4)
        } catch {
            throw .invalid(error.sentence)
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

    /// A field with one line of visible text; nil if it is missing.
    ///
    /// - Parameter what: what the text is, for the error.
    func line(
        _ key: StaticString, _ what: String, bytesMax: Int = AdminLimits.parameterBytesMax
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

    func recovery() throws(AdminRequestError) -> AdminAction {
        let names = try line(
            "lost", "the list of names", bytesMax: AdminLimits.announcementBytesMax)
        let lost = names?.split(separator: ",").map(String.init) ?? []
        guard try flag("database") else { return .recover(lost: lost) }
        guard lost.isEmpty else { throw .invalid("\"lost\" and \"database\" exclude each other") }
        return .recoverDatabase
    }

    /// A user's ID, which may be an integer as in a token.
    func user() throws(AdminRequestError) -> String {
        guard let id = value["user"]?.userID else {
            throw .invalid("\"user\" must be a text of 1 to \(SignedUser.textBytesMax) bytes")
        }
        return id
    }

    func announcement() throws(AdminRequestError) -> String {
        let text = try line("text", "an announcement", bytesMax: AdminLimits.announcementBytesMax)
        guard let text else { throw .invalid("needs \"text\"") }
        return text
    }

    func policySwitch() throws(AdminRequestError) -> AdminAction {
        // A misspelled key must not end a switch.
        guard value.members?.contains(where: { $0.key == "policy" }) == true else {
            throw .invalid("needs \"policy\": a name, or null to go back to the file")
        }
        let policy = try line("policy", "a policy's name")
        let until = try line("until", "a time")
        guard policy != nil || until == nil else { throw .invalid("\"until\" needs a policy") }
        return .switchPolicy(policy, until: until)
    }

    func rollout(_ verb: AdminAction.RolloutVerb) throws(AdminRequestError) -> AdminAction {
        let version = try line("version", "a version", bytesMax: AdminLimits.versionBytesMax)
        let strategy = try line("strategy", "a strategy")
        guard verb != .start || version != nil else { throw .invalid("needs \"version\"") }
        // An undo must not seem to go back to a chosen version.
        guard verb == .start || version == nil && strategy == nil else {
            throw .invalid("only start takes \"version\" and \"strategy\"")
        }
        return .rollout(verb, version: version, strategy: strategy)
    }
}
