import AdminRoutes
import Calls
import TestSupport
import Testing
import YAML

@testable import Admin
@testable import NodeAdmin

/// Compares `schemas/openapi.yaml` with the calls, so that neither has a route or a field that the other lacks.
@Suite struct OpenAPITests {
    /// What both must agree on.
    private struct Operation: Equatable {
        /// The names in the path, the query and the body. A required one ends with `!`.
        var fields: Set<String>
        var isRecorded: Bool
    }

    /// The port's own pages, which are no calls.
    private static let pages = ["/", "/healthz", "/readyz", "/metrics"]
    private let document: YAMLNode

    init() throws {
        let bytes = try #require(AuditFiles.read("\(Checkout.root)/schemas/openapi.yaml"))
        document = try #require(
            try YAMLNode.parse(String(decoding: bytes, as: UTF8.self), file: "openapi.yaml"))
    }

    private func resolved(_ node: YAMLNode?) throws -> YAMLNode? {
        guard let reference = try node?["$ref"]?.string() else { return node }
        return reference.split(separator: "/").dropFirst().reduce(document as YAMLNode?) {
            $0?[String($1)]
        }
    }

    private func described(_ operation: YAMLNode, method: String) throws -> Operation {
        var fields: Set<String> = []
        for parameter in try operation["parameters"]?.sequence().compactMap(resolved) ?? [] {
            let isRequired = try parameter["required"]?.bool() == true
            fields.insert(try #require(try parameter["name"]?.string()) + (isRequired ? "!" : ""))
        }
        // The body of an order is a document of its own, which `MatchOrderJSONTests` covers.
        if method == "POST" {
            let body = try resolved(
                resolved(operation["requestBody"])?["content"]?["application/json"]?["schema"])
            let required = try body?["required"]?.sequence().map { try $0.string() } ?? []
            for property in try body?["properties"]?.mapping() ?? [] {
                fields.insert(property.key + (required.contains(property.key) ? "!" : ""))
            }
        }
        return Operation(fields: fields, isRecorded: method == "POST" || method == "DELETE")
    }

    private func declared<Call: RoutedCall>(_ call: Call.Type) -> Operation {
        let route = Call.route
        // A command that takes no version declares the field only to refuse it.
        let isPlainOrder = (call as? any RolloutCall.Type).map { $0.action != .start } ?? false
        let fields = (isPlainOrder ? [] : Call.fields).map {
            $0.name + ($0.presence != .optional || $0.name == route.pathField?.name ? "!" : "")
        }
        return Operation(
            fields: Set(fields + (route.method == .post ? ["by"] : [])),
            isRecorded: route.action != nil)
    }

    @Test func `the description has each call with its fields, and no other`() throws {
        var operations: [String: YAMLNode] = [:]
        for path in try #require(document["paths"]).mapping() where !Self.pages.contains(path.key) {
            for method in try path.value.mapping() {
                operations["\(method.key.uppercased()) \(path.key)"] = method.value
            }
        }
        for call in NodeCalls.routed + [IssueToken.self] {
            let method = call.route.method.rawValue
            let name = "\(method) \(call.route.path)"
            let operation = operations.removeValue(forKey: name)
            let expected = declared(call)
            #expect(try operation.map { try described($0, method: method) } == expected, "\(name)")
        }
        #expect(operations.keys.sorted() == [])
    }
}
