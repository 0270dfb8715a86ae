internal import HTTPClient
internal import JSON
internal import NIOCore

/// Sends requests to Nomad's HTTP API, with the namespace, the region and the ACL token.
struct NomadClient: Sendable {
    let http: EngineClient
    private let scope: [(String, String)]
    private let tokenFile: String?
    private let token: String?

    /// The items in one response, about 1 KiB each.
    private static let pageSize = 200

    init(_ settings: NomadSettings, in context: ProvisionerContext) throws(ProvisionerError) {
        func variable(_ name: String) -> String? {
            context.environment(name).flatMap { $0.isEmpty ? nil : $0 }
        }
        let url = variable("NOMAD_ADDR") ?? "http://127.0.0.1:4646"
        guard let endpoint = settings.endpoint ?? HTTPEndpoint(url) else {
            throw .failed("nomad: NOMAD_ADDR must be \(HTTPEndpoint.forms)")
        }
        let tls = ClientTLS(
            authorityFile: variable("NOMAD_CACERT"), certificateFile: variable("NOMAD_CLIENT_CERT"),
            keyFile: variable("NOMAD_CLIENT_KEY"), serverName: variable("NOMAD_TLS_SERVER_NAME"))
        var http = EngineClient(
            "nomad", at: endpoint, tls: tls, timeMax: settings.timeMax, in: context)
        // Nomad refuses an expired token with 403.
        http.classify = {
            $0.status == 403 ? .unauthorized : Self.jobExists($0) ? .final : $0.standardVerdict
        }
        self.http = http
        var scope = [("namespace", settings.namespace ?? variable("NOMAD_NAMESPACE") ?? "default")]
        if let region = variable("NOMAD_REGION") { scope.append(("region", region)) }
        self.scope = scope
        tokenFile = settings.tokenFile
        token = variable("NOMAD_TOKEN")
    }

    /// Throws unless the response is a success.
    func send(
        _ request: EngineRequest, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> EngineResponse {
        try await response(to: request, until: deadline).checked()
    }

    func response(
        to request: EngineRequest, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> EngineResponse {
        try await http.send(until: deadline) { _ throws(ProvisionerError) in
            var request = request
            request.query += scope
            var token = token
            if let tokenFile { token = try await EngineFile.text(tokenFile) }
            if let token { request.headers.append(("X-Nomad-Token", token)) }
            return request
        }
    }

    /// The items on all pages of a list.
    func list(
        _ path: String, _ query: [(String, String)], until deadline: NIODeadline
    ) async throws(ProvisionerError) -> [JSONValue] {
        let query = query + [("per_page", "\(Self.pageSize)")]
        var request = EngineRequest("GET", path, query: query)
        var items: [JSONValue] = []
        while true {
            let response = try await send(request, until: deadline)
            guard let page = try response.json().array else {
                throw response.invalid("is not a list")
            }
            items += page
            guard let next = response.http.header("X-Nomad-NextToken"), !next.isEmpty else {
                return items
            }
            request.query = query + [("next_token", next)]
        }
    }

    /// Whether Nomad refused to register a job because its id is in use. The status is 500.
    static func jobExists(_ response: EngineResponse) -> Bool {
        !response.isSuccess && response.reason.hasSuffix("job already exists")
    }
}
