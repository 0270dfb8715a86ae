import Core
import Link
import Testing

@Suite struct QueryServiceTests {
    private let request = Array("a request".utf8)

    /// Links a balancer and a scaler to one server, and gives the body a function that asks the
    /// scaler from the balancer.
    private func withScaler(
        answer: @escaping QueryService.Handler,
        _ body: (_ ask: @Sendable (Duration) async throws -> [UInt8]) async throws -> Void
    ) async throws {
        try await withNodes([("server", .init()), ("balancer", .init()), ("scaler", .init())]) {
            nodes in
            let services = nodes.map { _ in QueryService() }
            for (node, service) in zip(nodes, services) { try await node.on { $0.carry(service) } }
            services[2].onRequest(answer)
            for node in nodes.dropFirst() {
                try await node.dial(nodes[0])
                for end in [node, nodes[0]] { _ = await end.next(startingWith: "up ") }
            }
            try await body { try await services[1].send(request, to: nodes[2].id, within: $0) }
        }
    }

    @Test func `the longest answer crosses a server`() async throws {
        let longest = [UInt8](repeating: 32, count: QueryLimits.bodyBytesMax)
        try await withScaler {
            $0 == request ? longest : []
        } _: { ask in
            let answer = try await ask(.seconds(60))
            #expect(answer == longest)
        }
    }

    @Test func `a request without an answer times out`() async throws {
        let (gate, opener) = AsyncStream<Void>.makeStream()
        defer { opener.finish() }
        try await withScaler { _ in
            for await _ in gate {}
            return []
        } _: { ask in
            await #expect(throws: QueryFailure.noAnswer) { try await ask(.milliseconds(20)) }
        }
    }
}
