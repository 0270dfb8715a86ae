/// The reason why a provisioner failed, in one line for the operator.
package enum ProvisionerError: Error, Equatable, Sendable, CustomStringConvertible {
    /// It did not answer in time. The request may have been carried out nevertheless.
    case timedOut(String, Duration)
    /// It refused the request, or could not be started.
    case failed(String)
    /// There is no capacity for more servers at the moment.
    case exhausted(String)
    /// Its output can't be parsed.
    case invalidOutput(String)
    /// It reported success, but the server does not exist.
    case notLaunched(String)

    package var description: String {
        switch self {
        case .timedOut(let what, let limit): "\(what) took longer than \(limit)"
        case .exhausted(let reason): "no capacity for more servers: \(reason)"
        case .failed(let reason), .invalidOutput(let reason), .notLaunched(let reason): reason
        }
    }
}
