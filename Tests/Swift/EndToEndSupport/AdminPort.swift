import JSON
import Load
import Testing

/// Requests to the admin port of a fleet's node.
enum AdminPort {
    static func ask(_ path: String, _ node: Node) async throws -> JSONValue {
        let answer = try await RawConnection.get(path, port: port(of: node))
        return try JSONValue.parse(Array(answer.body.utf8))
    }

    static func isReady(_ node: Node) async throws -> Bool {
        try await RawConnection.get("/readyz", port: port(of: node)).status == 200
    }

    /// Waits until the node with this admin port is ready. Its ports open before that.
    static func waitUntilReady(port: Int) async throws {
        try await poll(until: "the node is ready") {
            try await RawConnection.get("/readyz", port: port).status == 200
        }
    }

    static func waitUntilReady(_ node: Node) async throws {
        try await waitUntilReady(port: port(of: node))
    }

    static func port(of node: Node) async throws -> Int {
        try await poll(until: "\(node.name) has an admin port") { node.address(of: "admin") != nil }
        return try #require(
            node.address(of: "admin")?.split(separator: ":").last.flatMap { Int($0) })
    }
}
