internal import HTTPClient
internal import JSON

/// An engine's complete HTTP response.
struct EngineResponse: Sendable {
    /// What a response means for repeating its request.
    enum Verdict: Sendable {
        /// A success, or an error that another attempt would not change.
        case final
        /// The engine did nothing and may accept the request later.
        case notExecuted
        /// A temporary failure, after which the request may or may not have been carried out.
        case uncertain
        /// The engine did nothing, because the credentials are wrong or have expired.
        case unauthorized
    }

    let http: HTTPClient.Response
    /// The engine and the request, for errors.
    let label: String
    let secrets: [String]

    /// Enough for an engine's message, and short enough for a line of the log.
    private static let reasonBytesMax = 400
    /// The most that the parser allows. Kubernetes' `managedFields` are nested deeply.
    private static let depthMax = 64

    var status: Int { http.status }
    var isSuccess: Bool { http.isSuccess }
    var text: String { http.text }

    var standardVerdict: Verdict {
        switch status {
        case 401: .unauthorized
        case 429: .notExecuted
        case 408, 500, 502, 503, 504: .uncertain
        default: .final
        }
    }

    func json() throws(ProvisionerError) -> JSONValue {
        do {
            return try JSONValue.parse(http.body, depthMax: Self.depthMax)
        } catch {
            throw invalid("is not JSON")
        }
    }

    /// Throws `failure` unless the status is 2xx.
    @discardableResult
    func checked() throws(ProvisionerError) -> EngineResponse {
        guard isSuccess else { throw failure }
        return self
    }

    var failure: ProvisionerError {
        let reason = reason
        return .failed("\(label) answered \(status)\(reason.isEmpty ? "" : ": ")\(reason)")
    }

    /// - Parameter fault: continues the words "the response", such as "has no items".
    func invalid(_ fault: String) -> ProvisionerError {
        .invalidOutput("\(label): the response \(fault)")
    }

    /// The engine's error message, fit for the log.
    var reason: String {
        guard let value = try? json() else { return loggable(text) }
        return loggable(value["message"]?.string ?? value["Message"]?.string ?? value.description)
    }

    /// Returns a text from the engine as one short line without the request's secrets.
    func loggable(_ text: String) -> String {
        let secrets = secrets.filter { !$0.isEmpty }.map(\.utf8).sorted { $0.count > $1.count }
        var rest = Array(text.utf8)[...]
        var line: [UInt8] = []
        while let byte = rest.first, line.count < Self.reasonBytesMax {
            if let secret = secrets.first(where: { rest.starts(with: $0) }) {
                line += "[secret]".utf8
                rest.removeFirst(secret.count)
            } else {
                line.append(byte < 0x20 || byte == 0x7f ? 0x20 : byte)
                rest.removeFirst()
            }
        }
        return String(decoding: line, as: UTF8.self).split(separator: " ").joined(separator: " ")
    }
}
