internal import HTTPClient
internal import YAML

// Values that the settings of several provisioners have.
extension YAMLNode {
    /// Reads one word or a list of words.
    func words() throws(YAMLError) -> [String] {
        guard case .sequence(let elements) = content else { return [try string()] }
        return try elements.map { element throws(YAMLError) in try element.string() }
    }

    /// Reads a program with its first arguments.
    func program() throws(YAMLError) -> [String] {
        let words = try words()
        guard !words.isEmpty else {
            throw expected("a program, or a list of it and its arguments,")
        }
        return words
    }

    func plainName() throws(YAMLError) -> String {
        guard InstanceID(try string()).isPlain else {
            throw expected("a name of letters, digits, '-', '_' and '.'")
        }
        return try string()
    }

    /// Reads a mapping whose values are texts.
    func stringMap() throws(YAMLError) -> [String: String] {
        var map: [String: String] = [:]
        for entry in try mapping() { map[entry.key] = try entry.value.string() }
        return map
    }

    /// Reads the address of an engine's API. The error does not repeat it: it may hold a password.
    func endpoint() throws(YAMLError) -> HTTPEndpoint {
        guard let endpoint = HTTPEndpoint(try string()) else {
            throw YAMLError(at: mark, "expected \(HTTPEndpoint.forms)")
        }
        return endpoint
    }

    /// Reads the time limit of a call, from one second to ten minutes.
    func timeLimit() throws(YAMLError) -> Duration {
        let allowed = Duration.seconds(1)...(.seconds(600))
        let time = try duration()
        guard allowed.contains(time) else {
            let bounds = "\(allowed.lowerBound.text) and \(allowed.upperBound.text)"
            throw YAMLError(at: mark, "\(time.text) is not between \(bounds)")
        }
        return time
    }
}
