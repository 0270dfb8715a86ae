import NIOCore
import Testing

@testable import hokmd

@Suite struct LoadArgumentsTests {
    @Test(arguments: [
        ("ws://127.0.0.1:8080", "ws://127.0.0.1:8080"),
        ("wss://example.org", "wss://example.org:443"),
        ("ws://example.org/", "ws://example.org:80"), ("ws://[::1]", "ws://[::1]:80"),
        ("wss://[::1]:9/v1/play", "wss://[::1]:9"),
        ("ws://a/games/hokm/v1/play", "ws://a:80/games/hokm/v1/play"),
    ])
    func `a target URL is parsed`(text: String, meaning: String) throws {
        #expect(try #require(LoadTarget(argument: text)).text == meaning)
    }

    @Test(arguments: [
        "", "127.0.0.1:8080", "http://a", "ws://", "ws://a:0", "ws://a:99999", "ws://a/other",
        "ws://a b", "ws://a/b c/v1/play",
    ])
    func `an invalid target URL is refused`(text: String) {
        #expect(LoadTarget(argument: text) == nil)
    }

    @Test func `a range of players must not descend`() {
        #expect(PlayersArgument(argument: "10-1000")?.range == 10...1_000)
        #expect(PlayersArgument(argument: "7-7")?.range == 7...7)
        #expect(PlayersArgument(argument: "1-100000") != nil)
        let endless = ["1-1000001", "1-9223372036854775807"]
        for text in ["10", "0-5", "5-4", "-5", "1-2-3", "a-b", ""] + endless {
            #expect(PlayersArgument(argument: text) == nil, "\(text)")
        }
    }

    @Test func `a single think time becomes a range, and a range is kept`() {
        #expect(
            ThinkArgument(argument: "1s")?.bounds == .milliseconds(500)...(.milliseconds(1_500)))
        #expect(
            ThinkArgument(argument: "1s..2s")?.bounds == .seconds(1)...(.seconds(2)))
        #expect(ThinkArgument(argument: "2s..1s") == nil && ThinkArgument(argument: "x") == nil)
    }

    @Test func `times that outlast any run are refused`() {
        #expect(TimeArgument(argument: "1000h") != nil && ThinkArgument(argument: "1000h") != nil)
        for text in ["1001h", "2000000h"] {
            #expect(TimeArgument(argument: text) == nil && ThinkArgument(argument: text) == nil)
            #expect(ThinkArgument(argument: "1s..\(text)") == nil)
        }
    }
}
