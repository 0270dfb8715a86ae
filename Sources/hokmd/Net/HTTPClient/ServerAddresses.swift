internal import Core
internal import NIOCore
internal import Platform

/// The addresses of a server's name, in the order in which libcurl tries them. Used on one event loop.
///
/// libcurl's own lookup ends with its request, is not shared, and forgets the addresses while no name server
/// answers. So a slow or silent name server would stop all requests.
final class ServerAddresses {
    /// `getaddrinfo` does not return a record's time to live. Few records have a shorter one.
    private static let lifetime = TimeAmount.seconds(10)
    /// How long a request waits for a lookup if former addresses are known (RFC 8767, section 5).
    private static let lookupWaitMax = TimeAmount.seconds(1)

    private let lookup: NameLookup
    private let loop: any EventLoop
    private var freshUntil = NIODeadline.distantPast
    private var lookupStart = NIODeadline.distantPast
    /// The addresses at which a request has failed, the latest one last.
    private var failed: [Address] = []

    init(host: String, on loop: any EventLoop) {
        lookup = NameLookup(host, on: loop)
        self.loop = loop
    }

    /// Whether requests wait for a name server, because no address is known.
    var isUnknown: Bool { lookup.isRunning && lookup.addresses.isEmpty }

    var ordered: [Address] {
        lookup.addresses.filter { !failed.contains($0) } + failed.filter(lookup.addresses.contains)
    }

    /// The next request looks the name up again, and prefers the other addresses.
    ///
    /// - Parameter peer: nil if there was no connection.
    func requestFailed(at peer: Address?) {
        freshUntil = .distantPast
        guard let peer else { return }
        failed = failed.filter { $0 != peer && lookup.addresses.contains($0) } + [peer]
    }

    /// Succeeds when a request may use `ordered`.
    func refreshed() -> EventLoopFuture<Void> {
        guard .now() >= freshUntil else { return loop.makeSucceededVoidFuture() }
        let ready = loop.makePromise(of: Void.self)
        if !lookup.isRunning { lookupStart = .now() }
        if !lookup.addresses.isEmpty {
            loop.scheduleTask(deadline: lookupStart + Self.lookupWaitMax) { ready.succeed() }
        }
        lookup.refresh { [self] in
            freshUntil = .now() + Self.lifetime
            ready.succeed()
        }
        return ready.futureResult
    }
}
