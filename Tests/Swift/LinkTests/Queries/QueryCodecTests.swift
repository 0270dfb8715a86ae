import Core
import Testing

@testable import Link

@Suite struct QueryCodecTests {
    @Test func `frames survive encoding and additions, but no cut`() {
        var random = Randomness(seed: frameSeed)
        for count in 0..<20 {
            let id = random.next()
            let body = (0..<count).map { _ in UInt8.random(in: 0 ... .max, using: &random) }
            var frames = QueryFailure.allCases.map { QueryFrame.reply(id: id, .failure($0)) }
            frames.append(.reply(id: id, .success(body)))
            frames.append(.request(id: id, target: NodeID(rawValue: random.next()), body: body))
            for frame in frames {
                func decoded(_ bytes: [UInt8]) -> QueryFrame? {
                    try? QueryFrame(decoding: bytes.span.bytes)
                }
                let bytes = frame.encode()
                #expect(
                    decoded(bytes) == frame && decoded(bytes + [1, 2]) == frame, "SEED=\(frameSeed)"
                )
                #expect(bytes.indices.allSatisfy { decoded(Array(bytes[..<$0])) == nil })
            }
        }
    }

    @Test func `the encoding of a request stays what other nodes expect`() {
        let frame = QueryFrame.request(id: 5, target: NodeID(rawValue: 9), body: [3, 0])
        #expect(frame.encode() == [1, 5, 9, 0, 0, 0, 0, 0, 0, 0, 2, 3, 0])
    }
}
