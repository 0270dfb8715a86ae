internal import HTTPClient
internal import JSON
package import Load
internal import NIOCore
internal import NIOPosix

extension Node {
    /// The sum of a metric over all its labels, from the node's admin port; nil if there is no such
    /// metric.
    package func total(_ name: String) async throws -> Double? {
        let text = try await ask("/metrics")
        let values = text.split(separator: "\n").filter {
            $0.hasPrefix("\(name) ") || $0.hasPrefix("\(name){")
        }.compactMap { $0.split(separator: " ").last.flatMap { Double($0) } }
        return values.isEmpty ? nil : values.reduce(0, +)
    }

    /// The names of the voters in the node's view; nil if it has no view.
    package func voters() async throws -> [String]? {
        let status = try JSONValue.parse(Array(try await ask("/v1/status").utf8))
        return status["view"]?["voters"]?.array?.compactMap(\.string)
    }

    /// The body of the admin port's response.
    private func ask(_ path: String) async throws -> String {
        guard let address = address(of: "admin"),
            let port = address.split(separator: ":").last.flatMap({ Int($0) })
        else { throw ConditionNotMet(what: "an admin port of \(name)") }
        let client = HTTPClient(
            HTTPEndpoint(host: "127.0.0.1", port: port),
            on: NIOSingletons.posixEventLoopGroup.next())
        // The admin port itself answers within 30 s.
        return try await client.response(to: .init("GET", path), until: .now() + .seconds(35)).text
    }
}
