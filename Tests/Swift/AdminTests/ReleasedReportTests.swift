import Calls
import JSON
import Scaler
import TestSupport
import Testing

@testable import Admin
@testable import NodeAdmin
@testable import hokmd

/// The file in `Tests/Fixtures/AdminReports` has answers of the previous release's nodes.
@Suite struct ReleasedReportTests {
    private static let types: [String: any (Codable & Sendable).Type] = [
        "status": StatusReport.self, "members": MembersReport.self, "rooms": RoomsReport.self,
        "keys": KeysReport.self, "log-level": GetLogLevel.Answer.self,
        "scaling": ScalingReport.self,
        "action": ActionReport.self, "error": ErrorReport.self, "costs": CostsReport.self,
        "policies": PoliciesReport.self, "rollout": RolloutReport.self,
        "webhooks": WebhooksReport.self,
    ]
    /// The admin port adds these members to a report.
    private static let added = ["operator", "answered_by"]

    /// The paths of the released values that today's answer lacks or has changed.
    private func losses(_ released: JSONValue, _ today: JSONValue?, at path: String) -> [String] {
        if let members = released.members {
            return members.flatMap { losses($0.value, today?[$0.key], at: "\(path).\($0.key)") }
        }
        if let array = released.array, !array.isEmpty {
            return array.indices.flatMap { losses(array[$0], today?[$0], at: "\(path)[\($0)]") }
        }
        return released == today || released.double != nil && released.double == today?.double
            ? [] : [path]
    }

    @Test func `each released field is read, and written again with its name and value`() throws {
        let bytes = try #require(
            AuditFiles.read("\(Checkout.root)/Tests/Fixtures/AdminReports/0.6.0.json"))
        let answers = try #require(try JSONValue.parse(bytes).members)
        #expect(answers.count == Self.types.count)
        for answer in answers {
            let type = try #require(Self.types[answer.key])
            var released = answer.value
            let today = try JSONValue.parse(try type.init(json: released.bytes).encodedJSON)
            for name in Self.added { released[name] = JSONValue?.none }
            // The changelog names this field.
            let removed = answer.key == "status" ? ["status.scaler.other_files"] : []
            #expect(losses(released, today, at: answer.key) == removed)
        }
    }

    @Test func `a renamed field and a null that is left out are found`() {
        let released: JSONValue = ["a": [["b": 1, "c": .null, "d": 1.0]]]
        #expect(losses(released, ["a": [["x": 1, "d": 1]]], at: "") == [".a[0].b", ".a[0].c"])
    }

    @Test func `a decision without numbers of servers has no result`() throws {
        var decision = Sample.decision
        decision.figures.values = [("queue_length", 2), ("cpu", 0.5)]
        #expect(
            String(decoding: decision.encodedJSON, as: UTF8.self).hasSuffix(
                #""figures":{"queue_length":2,"cpu":0.5}}"#))
        #expect(try DecisionReport(json: decision.encodedJSON).figures["queue_length"] == 2)
    }
}
