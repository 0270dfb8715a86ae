/// How one request to the site's webhook ended.
public enum DeliveryOutcome: Equatable, Sendable {
    case accepted
    /// The site works, but does not take this event. Only this event waits.
    case refused(reason: String, retryAfter: Duration?)
    /// The site may be down or overloaded.
    case failed(reason: String, retryAfter: Duration?)

    /// Why the site has not accepted the event.
    public var failure: String? {
        switch self {
        case .accepted: nil
        case .refused(let reason, _), .failed(let reason, _): reason
        }
    }
}
