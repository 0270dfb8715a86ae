import JSON

/// A model of a container engine's API, with which its provisioner takes the contract tests:
///
///     @Test(arguments: EngineContract.allCases)
///     func `it keeps the contract`(clause: EngineContract) async throws {
///         try await clause.check(FakeDocker.self)
///     }
///
/// The model has no faults of its own; `EngineRig` adds them. If the API has pages, the model
/// returns at most two items on each.
protocol FakeEngine: Sendable {
    init()

    /// The `provisioner` mapping as flow YAML, without `timeout`.
    ///
    /// - Parameter folder: the place of `files`.
    func policy(url: String, folder: String) -> String
    /// The scaler's whole environment.
    func environment(url: String, folder: String) -> [String: String]
    /// The present content of files such as tokens, by name.
    var files: [String: String] { get }

    mutating func respond(to request: MockRequest) -> MockResponse
    /// Whether the request may change the engine's state.
    func isMutation(_ request: MockRequest) -> Bool
    var throttled: MockResponse { get }
    /// A permanent refusal with this message.
    func refused(_ message: String) -> MockResponse

    /// The names of the servers that run, twice if two have the same name.
    var running: [String] { get }
    /// The image that a server runs, which is `hokmd:0.2.0` by default.
    func image(of name: String) -> String?
    /// The variables that a launch gave a server, each as `NAME=VALUE`.
    func variables(of name: String) -> [String]
    /// How many servers were ever started.
    var starts: Int { get }
    /// Ends a server's process, without a request.
    mutating func crash(_ name: String)

    /// Refuses the present credentials from now on, and issues new ones.
    mutating func expireCredentials()
    /// Texts that must not appear in an error.
    var secrets: [String] { get }
}

extension FakeEngine {
    func environment(url: String, folder: String) -> [String: String] { [:] }
    var files: [String: String] { [:] }
    func isMutation(_ request: MockRequest) -> Bool { request.method != "GET" }
    var throttled: MockResponse {
        MockResponse(429, json: ["message": "too many requests"], headers: [("Retry-After", "0")])
    }
    func refused(_ message: String) -> MockResponse {
        MockResponse(403, json: ["message": .string(message)])
    }
}
