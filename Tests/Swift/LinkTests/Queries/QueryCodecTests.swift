import Core
import Testing

@testable import Link

@Suite struct QueryCodecTests {
    private var random = Randomness(seed: frameSeed)

    private mutating func text() -> String {
        String(
            (0..<random.next() % 12).compactMap { _ in "a\"\nحکم🂡".randomElement(using: &random) })
    }

    private mutating func fields() -> [String: String] {
        Dictionary((0..<random.next() % 5).map { _ in (text(), text()) }) { $1 }
    }

    private func check<Value: Equatable>(
        _ value: Value, _ bytes: [UInt8], _ decode: ([UInt8]) throws -> Value
    ) {
        let (whole, longer) = (try? decode(bytes), try? decode(bytes + [1, 2]))
        let cut = bytes.indices.compactMap { try? decode(Array(bytes[..<$0])) }
        #expect(whole == value && longer == value && cut.isEmpty, "SEED=\(frameSeed)")
    }

    @Test mutating func `random messages survive encoding and additions, but no cut`() {
        for topic in NodeQuery.Topic.allCases {
            let events = NodeEvent.Kind.allCases.map {
                NodeEvent(
                    key: text(), milliseconds: random.nanoseconds(in: DigestText.times), kind: $0,
                    node: text(), fields: fields())
            }
            let (id, body) = (random.next(), Array(text().utf8))
            let query = NodeRequest.query(NodeQuery(topic, fields()))
            for request in [query, .record(events), .match(body), .post(body), .adopt(body)] {
                check(request, request.encode()) { try NodeRequest(decoding: $0.span.bytes) }
            }
            let refusals = NodeAnswer.Refusal.allCases.map { NodeAnswer.refused($0, text()) }
            for answer in refusals + [.json(body)] {
                check(answer, answer.encode()) { try NodeAnswer(decoding: $0.span.bytes) }
            }
            var frames = QueryFailure.allCases.map { QueryFrame.reply(id: id, .failure($0)) }
            frames.append(.reply(id: id, .success(body)))
            frames.append(.request(id: id, target: NodeID(rawValue: random.next()), body: body))
            for frame in frames {
                check(frame, frame.encode()) { try QueryFrame(decoding: $0.span.bytes) }
            }
        }
    }

    @Test func `the encoding of a request stays what other nodes expect`() {
        let body = NodeRequest.query(NodeQuery(.costs, ["a": "b"])).encode()
        let frame = QueryFrame.request(id: 5, target: NodeID(rawValue: 9), body: body)
        #expect(frame.encode() == [1, 5, 9, 0, 0, 0, 0, 0, 0, 0, 6, 3, 1, 1, 97, 1, 98])
    }

    @Test func `an answer that is too long becomes a refusal`() throws {
        let bytes = NodeAnswer.json(.init(repeating: 32, count: QueryLimits.answerBytesMax + 1))
            .encode()
        let answer = try NodeAnswer(decoding: bytes.span.bytes)
        #expect(answer == .refused(.invalid, "the answer has more than 256 KiB: ask for less"))
    }

    @Test func `the longest events fit a request, and one of an unknown kind is skipped`() throws {
        let long = String(repeating: "x", count: 1_000)
        let fields = Dictionary(uniqueKeysWithValues: (0..<20).map { ("\($0)\(long)", long) })
        let event = NodeEvent(key: long, milliseconds: 1, kind: .action, node: long, fields: fields)
        var bytes = NodeRequest.record(.init(repeating: event, count: QueryLimits.eventsPerRequest))
            .encode()
        #expect(bytes.count <= QueryLimits.bodyBytesMax)
        bytes[2] = 200
        let request = try NodeRequest(decoding: bytes.span.bytes)
        let count = if case .record(let events) = request { events.count } else { 0 }
        #expect(count == QueryLimits.eventsPerRequest - 1)
    }
}
