import Link
import Scaler
import StoreMessages
import StoreRuntime
import Testing

@testable import Admin
@testable import Calls
@testable import NodeAdmin

@Suite struct LinkCodingTests {
    private typealias Released = (topic: UInt8, texts: [String: String], type: any AdminCall.Type)

    private static let revocation = ["user": "7", "time": "8", "stored": "-1"]
    /// The queries that nodes of the previous release send and read, each with all its fields.
    private static let released: [Released] = [
        (1, ["range": "35d", "minutes": "1", "before": "2027-03-01T12:00:00Z"], GetHistory.self),
        (2, ["range": "7d", "kind": "failure"], GetEvents.self),
        (3, ["days": "400"], GetCosts.self),
        (4, [:], GetPolicies.self),
        (5, ["changes": "1", "before": "2027-03-01T12:00:00.123Z", "limit": "5"], GetScaling.self),
        (6, ["policy": "busy", "until": "1800000000000", "by": "ops"], SelectPolicy.self),
        (7, ["range": "live"], GetNodeHistory.self),
        (8, [:], GetRollout.self),
        (
            9, ["action": "start", "version": "2", "strategy": "canary", "by": "ops"],
            ChangeRollout.self
        ),
        (
            10, ["title": "s1 action ended", "0action": "drain", "1from": "::1"],
            RecordAuditEntry.self
        ),
        (
            11,
            [
                "user": "u", "pool": "", "since": "2027-03-01T12:00:00Z", "cursor": "1.a",
                "limit": "9",
            ], ListMatches.self
        ),
        (12, ["list": "learners"], GetDeliveries.self),
        (13, [:], TestWebhook.self),
        (14, ["since": "2027-03-01T12:00:00Z"], ResendWebhook.self),
        (15, ["field": "fee"], GetRevenue.self),
        (16, ["token": "abc"], GetChallengeAnswer.self),
        (17, ["id": "m1"], GiveUpWebhook.self),
        (
            18,
            [
                "user": "u", "pool": "p", "state": "waiting", "cursor": "m", "erase": "true",
                "view": "3",
            ], GetRunningMatches.self
        ),
        (19, revocation, StoreRevocation.self),
        (20, revocation, ListRevocations.self),
        (21, revocation, AnnounceRevocation.self),
        (22, ["user": "u", "time": "5", "key": "k"], EraseEvents.self),
        (24, ["cursor": "AA"], GetBackupPage.self),
        (25, [:], RecoverDatabase.self),
        (26, ["offset": "12"], GetFormerRooms.self),
        (27, ["code": "ABC234", "after": "0"], GetRoomPage.self),
    ]

    private func call(in request: [UInt8]) throws(AdminRefusal) -> any AdminCall {
        try NodeQueries.call(in: request, among: NodeCalls.all)
    }

    @Test func `each released query is read and written with its fields, also with additions`()
        throws
    {
        for (topic, texts, expected) in Self.released {
            let request = [topic] + LinkCoding.encode(texts)
            let read = try call(in: request + [1, 2])
            #expect(type(of: read) == expected)
            let written = try LinkCoding.texts(in: read.payload)
            #expect(written.filter { texts[$0.key] != nil } == texts, "\(expected)")
            for end in request.indices {
                #expect(throws: AdminRefusal.self) { try call(in: Array(request[..<end])) }
            }
        }
    }

    @Test func `no two calls share a topic, and each that goes to another node has one`() {
        let topics = NodeCalls.all.compactMap { $0.topic }
        #expect(Set(topics).count == topics.count)
        for type in NodeCalls.all where type.topic == nil {
            #expect("\(type.init().target)" == "receiver", "\(type)")
        }
    }

    @Test func `the encodings stay what other nodes expect`() throws {
        #expect(GetRevenue(field: "b").payload == [1, 5] + Array("field".utf8) + [1, 98])
        let binary: [(UInt8, any AdminCall.Type)] = [
            (255, AskMatchOwner.self), (254, PostEvent.self), (253, AdoptRows.self),
        ]
        for (topic, expected) in binary {
            let read = try call(in: [topic, 2, 7, 8])
            #expect(type(of: read) == expected && read.payload == [2, 7, 8])
        }
        #expect(LinkCoding.encode(.success([7])) == [0, 1, 7])
        let codes: [AdminRefusal.Code] = [
            .invalid, .notFound, .conflict, .unavailable, .unsupported,
        ]
        for (number, code) in zip(UInt8(1)..., codes) {
            let refusal = AdminRefusal(code, "a")
            #expect(LinkCoding.encode(.failure(refusal)) == [number, 1, 97])
            #expect(try LinkCoding.answer(in: [number, 1, 97, 9]) == .failure(refusal))
        }
        #expect(try LinkCoding.answer(in: [99, 1, 97]) == .failure(.unavailable("a")))
    }

    @Test func `a call of a newer release is unsupported`() {
        #expect(
            #expect(throws: AdminRefusal.self) { try call(in: [200, 0]) }?.code == .unsupported)
    }

    @Test func `an answer that is too long becomes a refusal`() throws {
        let bytes = LinkCoding.encode(
            .success(.init(repeating: 32, count: QueryLimits.answerBytesMax + 1)))
        let refusal = AdminRefusal.invalid("the answer has more than 256 KiB: ask for less")
        #expect(try LinkCoding.answer(in: bytes) == .failure(refusal))
    }

    @Test func `events survive encoding, but no cut`() throws {
        let events = NodeEvent.Kind.allCases.map {
            NodeEvent(key: "a\"\n", milliseconds: 1 << 40, kind: $0, node: "حکم", fields: ["🂡": ""])
        }
        let payload = RecordEvents { $0.events = events }.payload
        #expect((try call(in: [0] + payload + [1, 2]) as? RecordEvents)?.events == events)
        #expect(
            payload.indices.allSatisfy {
                (try? RecordEvents(payload: Array(payload[..<$0]))) == nil
            })
    }

    @Test func `the longest events fit a request, and one of an unknown kind is skipped`() throws {
        let long = String(repeating: "x", count: 1_000)
        let fields = Dictionary(uniqueKeysWithValues: (0..<20).map { ("\($0)\(long)", long) })
        let event = NodeEvent(key: long, milliseconds: 1, kind: .action, node: long, fields: fields)
        var bytes = RecordEvents {
            $0.events = .init(repeating: event, count: RecordEvents.countMax)
        }.payload
        #expect(bytes.count < QueryLimits.bodyBytesMax)
        bytes[1] = 200
        #expect(try RecordEvents(payload: bytes).events.count == RecordEvents.countMax - 1)
    }
}
