internal import HTTPClient
package import Logging
package import NIOCore
internal import NIOPosix
internal import Platform
package import StoreMessages
internal import StoreReplication
internal import Synchronization
internal import URLs

/// Posts signed events to the site, by the Standard Webhooks specification 1.0.0.
package final class WebhookSender: Sendable {
    /// Further requests wait, and that counts against their time.
    package static let requestsMax = RequestWindow.sizes.upperBound
    /// Only the status matters, but some sites answer with a whole page.
    private static let responseBytesMax = 1 << 20

    private let client: HTTPClient
    private let target: String
    private let timeMax: TimeAmount
    private let log: Logger
    private let secrets: Mutex<WebhookSecrets>
    private let held = Mutex<Hold?>(nil)

    private struct Hold {
        /// The callers limit their number.
        var requests:
            [(id: String, body: [UInt8], completion: @Sendable (DeliveryOutcome) -> Void)] = []
        var isLong = false
    }

    /// - Parameters:
    ///   - timeMax: for a whole request. The specification recommends 15 to 30 s.
    ///   - loop: must run until the process ends.
    package init(
        to address: WebhookAddress, secrets: WebhookSecrets,
        timeMax: Duration = .seconds(15),
        on loop: any EventLoop = NIOSingletons.posixEventLoopGroup.next(), log: Logger
    ) {
        self.secrets = Mutex(secrets)
        client = HTTPClient(address.endpoint, keptConnectionsMax: Self.requestsMax, on: loop)
        target = address.target
        self.timeMax = TimeAmount(timeMax)
        self.log = log
    }

    /// Makes one attempt. It may be called on any thread, and calls `completion` on any thread.
    package func send(
        id: String, body: [UInt8], completion: @escaping @Sendable (DeliveryOutcome) -> Void
    ) {
        let waits = held.withLock { held in
            held?.requests.append((id, body, completion))
            return held != nil
        }
        guard !waits else { return }
        let now = SystemClock.seconds
        let valid = secrets.withLock { $0 }
        let signatures = valid.signatures(id: id, timestamp: now, body: body)
        var headers = [
            ("webhook-id", id), ("webhook-timestamp", "\(now)"), ("webhook-signature", signatures),
        ]
        if let value = valid.authorization { headers.append(("Authorization", value)) }
        let request = HTTPClient.Request(
            "POST", target, headers: headers, body: body, responseBytesMax: Self.responseBytesMax,
            needsResponseBody: false)
        client.send(request, until: .now() + timeMax).whenComplete { completion(Self.outcome($0)) }
    }

    private static func outcome(_ result: Result<HTTPClient.Response, any Error>) -> DeliveryOutcome
    {
        switch result {
        case .success(let response):
            guard !response.isSuccess else { return .accepted }
            let note = response.status / 100 == 3 ? "; redirects are not followed" : ""
            let reason = "the site answered \(response.status)\(note)"
            let wait = response.retryAfter.map { Duration.seconds($0.components.seconds) }
            // 408 and 429 are about the site's load. Any other 4xx is about this request.
            return response.status / 100 == 4 && ![408, 429].contains(response.status)
                ? .refused(reason: reason, retryAfter: wait)
                : .failed(reason: reason, retryAfter: wait)
        case .failure(let error):
            let isDown = (error as? HTTPClient.Fault)?.kind == .notConnected
            return .failed(reason: "\(isDown ? "cannot connect: " : "")\(error)", retryAfter: nil)
        }
    }

    package var isHeld: Bool { held.withLock { $0 != nil } }

    /// While a hold lasts, no request leaves, and none fails.
    ///
    /// - Parameter isLong: whether an event may change meanwhile, for example by an erasure. The held requests then
    ///   never leave, and the store repeats each with its present body.
    package func hold(isLong: Bool = false) {
        held.withLock { held in
            held = held ?? Hold()
            if isLong { held?.isLong = true }
        }
    }

    package func release() {
        guard let hold = held.withLock({ $0.take() }) else { return }
        for (id, body, completion) in hold.requests {
            if hold.isLong {
                completion(.refused(reason: "the cluster was a copy", retryAfter: nil))
            } else {
                send(id: id, body: body, completion: completion)
            }
        }
    }

    /// Signs with these secrets from now on.
    package func use(_ new: WebhookSecrets) {
        let former = secrets.withLock { exchange(&$0, with: new) }
        if !new.hasSameKeys(as: former) { log.info("webhook secrets reloaded") }
    }
}

/// The URL of a site's webhook. Its text has no path and no query, because they may be secret.
package struct WebhookAddress: Sendable, CustomStringConvertible {
    fileprivate let endpoint: HTTPEndpoint
    fileprivate let target: String

    package static let forms = "http://HOST[:PORT][/PATH] or https://HOST[:PORT][/PATH]"

    package init?(_ url: String) {
        guard let parts = URLParts(url), let endpoint = HTTPEndpoint(serverOf: parts) else {
            return nil
        }
        self.endpoint = endpoint
        target = parts.target
    }

    package var description: String { endpoint.description }
}
