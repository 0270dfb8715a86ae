package import Core
internal import HTTPClient
package import NIOCore

/// Asks a balancer's player port for `/readyz`, as a load balancer does.
package struct HealthCheck: Sendable {
    package enum Answer: Equatable, Sendable {
        case ready
        case notReady
        /// A machine answers, but no balancer runs on its port.
        case refused
        /// Nothing answers, which may also be a fault of this machine's network.
        case silent
    }

    private let isTLS: Bool
    private let loop: any EventLoop

    private static let timeMax = TimeAmount.seconds(3)

    package init(isTLS: Bool, on loop: any EventLoop) {
        self.isTLS = isTLS
        self.loop = loop
    }

    package func answers(of addresses: [Address]) async -> [Address: Answer] {
        await withTaskGroup(of: (Address, Answer).self) { checks in
            for address in addresses { checks.addTask { (address, await answer(of: address)) } }
            return await checks.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }

    private func answer(of address: Address) async -> Answer {
        let server = HTTPEndpoint(host: address.host, port: Int(address.port), isTLS: isTLS)
        // The certificate is for the players' name, and the request has no secret.
        let client = HTTPClient(server, tls: .unverified, on: loop)
        do {
            let response = try await client.response(
                to: HTTPClient.Request("GET", "/readyz"), until: .now() + Self.timeMax)
            // Another web server at an outdated address may answer 503 too, but not with our header.
            let isOurs = response.header("Cache-Control") == "no-store"
            if response.status == 503, isOurs { return .notReady }
            return response.status == 200 && response.text.hasPrefix("ready") ? .ready : .refused
        } catch {
            return error.isRefusal ? .refused : .silent
        }
    }
}
