internal import Core
internal import HTTPClient
internal import NIOCore

/// An HTTP client for the API of a container engine, with time limits and retries.
///
/// It repeats a request only if that is safe: the request is idempotent, or the engine has
/// certainly not carried it out. Each attempt has a connection of its own. With a reused one, a
/// request that never arrived could not be told from one whose response was lost.
struct EngineClient: Sendable {
    struct Attempt: Sendable {
        /// Counts from 1.
        var number = 1
        /// Whether the engine refused the credentials of the previous attempt.
        var renewsCredentials = false
    }

    let endpoint: HTTPEndpoint
    /// The time limit of a request with all its attempts.
    var timeMax: Duration
    /// The part of `timeMax` that one attempt of an idempotent request may take. The rest is left
    /// for another attempt if no response arrives.
    var attemptShare = 0.5
    var responseBytesMax = HTTPClient.responseBytesMax
    var classify: @Sendable (EngineResponse) -> EngineResponse.Verdict = { $0.standardVerdict }
    var backOff: EngineBackOff

    private let name: String
    private let http: HTTPClient
    private let loop: any EventLoop

    /// - Parameter name: the engine's name in errors.
    init(
        _ name: String, at endpoint: HTTPEndpoint, tls: ClientTLS = ClientTLS(),
        timeMax: Duration, in context: ProvisionerContext
    ) {
        self.name = name
        self.endpoint = endpoint
        http = HTTPClient(endpoint, tls: tls, on: context.loop)
        self.timeMax = timeMax
        backOff = context.backOff
        loop = context.loop
    }

    /// The end of `timeMax` from now. Several requests share one time limit by passing it to `send`.
    var deadline: NIODeadline { .now() + TimeAmount(timeMax) }

    func send(_ request: EngineRequest, until deadline: NIODeadline? = nil)
        async throws(ProvisionerError) -> EngineResponse
    {
        try await send(until: deadline) { _ in request }
    }

    /// Returns the response to the last attempt, whatever its status is, or throws if it got none.
    ///
    /// - Parameter makeRequest: called for each attempt, so that it can sign the request again.
    func send(
        until deadline: NIODeadline? = nil,
        _ makeRequest: (Attempt) async throws(ProvisionerError) -> EngineRequest
    ) async throws(ProvisionerError) -> EngineResponse {
        let deadline = deadline ?? self.deadline
        var attempt = Attempt()
        var hasRenewed = false
        while true {
            let request = try await makeRequest(attempt)
            let (result, verdict) = try await sendOnce(request, until: deadline)
            let repeats =
                switch verdict {
                case .final: false
                case .notExecuted: true
                case .uncertain: request.isIdempotent
                case .unauthorized: !hasRenewed
                }
            guard repeats,
                let wait = backOff.wait(
                    after: attempt.number, retryAfter: try? result.get().http.retryAfter,
                    jitter: .random(in: 0...1)),
                TimeAmount(wait) < deadline - .now()
            else { return try result.get() }
            await pause(wait)
            attempt = Attempt(
                number: attempt.number + 1, renewsCredentials: verdict == .unauthorized)
            hasRenewed = hasRenewed || attempt.renewsCredentials
        }
    }

    func pause(_ time: Duration) async {
        try? await loop.scheduleTask(in: TimeAmount(time)) {}.futureResult.get()
    }

    private func sendOnce(
        _ request: EngineRequest, until deadline: NIODeadline
    ) async throws(ProvisionerError) -> (
        Result<EngineResponse, ProvisionerError>, EngineResponse.Verdict
    ) {
        let label = "\(name): \(request.label)"
        guard !Task.isCancelled else { throw .failed("\(label): the call was cancelled") }
        guard .now() < deadline else { throw .timedOut(label, timeMax) }
        var message = HTTPClient.Request(
            request.method, request.target, headers: request.headers, body: request.body,
            responseBytesMax: responseBytesMax)
        message.awsKey = request.awsKey
        let attemptEnd =
            request.isIdempotent
            ? min(deadline, .now() + TimeAmount(timeMax * attemptShare)) : deadline
        do throws(HTTPClient.Fault) {
            let response = EngineResponse(
                http: try await http.response(to: message, until: attemptEnd), label: label,
                secrets: request.allSecrets)
            return (.success(response), classify(response))
        } catch {
            switch error.kind {
            case .unusable: throw .failed("\(error)")
            case .notConnected, .noHandshake:
                return (
                    .failure(.failed("\(name): cannot connect to \(endpoint): \(error)")),
                    .notExecuted
                )
            case .unanswered, .interrupted:
                return (.failure(.failed("\(label): \(error)")), .uncertain)
            case .timedOut: return (.failure(.timedOut(label, timeMax)), .uncertain)
            case .invalid: return (.failure(.failed("\(label): \(error)")), .final)
            }
        }
    }
}

/// The waits between the attempts of a request: exponential, with jitter, so that clients that were
/// throttled together do not return together.
struct EngineBackOff: Equatable, Sendable {
    /// The longest wait after the first attempt. It doubles with each further one.
    var first = Duration.milliseconds(250)
    /// With the default, the waits add up to less than 4 s. After that the scaler records the
    /// failure and repeats the action at its own, slower pace.
    var attemptsMax = 5

    /// - Parameters:
    ///   - attempt: the number of the attempt that failed, from 1.
    ///   - retryAfter: the shortest wait that the engine allows.
    ///   - jitter: a random number in 0...1.
    /// - Returns: nil if no attempt is left.
    func wait(after attempt: Int, retryAfter: Duration?, jitter: Double) -> Duration? {
        guard attempt < attemptsMax else { return nil }
        let half = Backoff(from: first, upTo: .seconds(60)).wait(after: attempt - 1) / 2
        return max(half, retryAfter ?? .zero) + half * jitter
    }
}
