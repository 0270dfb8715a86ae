import Core
import Platform
import Testing

@testable import HTTPClient

@Suite struct ResponseHeadTests {
    private func read(_ text: String) throws -> ResponseHead? {
        var reader = ResponseHead.Reader()
        for byte in text.utf8 { if let head = try reader.read(byte) { return head } }
        return nil
    }

    @Test func `folded lines are joined, and only the framing is passed on`() throws {
        let text =
            "\nHTTP/1.1 103\nA: 0\n\nHTTP/1.1 201\r\nA: b\r\n\t c\nodd\nContent-Length :\n 2\n\n"
        let head = try #require(try read(text))
        #expect(head["a"] == "b c")
        #expect(head.framing == "HTTP/1.1 201 \r\ncontent-length: 2\r\n\r\n")
        #expect(try read(String(text.dropLast())) == nil)
    }

    @Test(arguments: ["SSH", "200 OK\n", "HTTP/1.1\n", "HTTP/1.1 2000\n", "HTTP/1.1 +20\n"])
    func `an answer without a status is refused`(text: String) {
        #expect(throws: HTTPClient.Fault.self) { try read(text) }
    }

    @Test(arguments: [
        ("Sunday, 06-Nov-94 08:50:07 GMT", Int64?(30)), ("Sun Nov  6 08:50:07 1994", 30),
        ("Sun, 06 Nov 1994\r\n 08:50:07 +0000", 30), ("Sun, 06 Nov 1994 08:50:07 +0330", nil),
        ("Fri, 31 Dec 9999 23:59:59 GMT", 0xFFFF_FFFF), ("Mon, 01 Jan 1900 00:00:00 GMT", 0),
        ("Sun, 65535 Nov 65535 65535:65535:65535 GMT", nil), ("9223372036854775807", nil),
    ])
    func `a distant date in Retry-After counts only from the response's date`(
        text: String, wait: Int64?
    )
        throws
    {
        func seconds(_ fields: String) throws -> Int64? {
            let head = try #require(try read("HTTP/1.1 503\n\(fields)Retry-After: \(text)\n\n"))
            return HTTPClient.Response(head: head).retryAfter?.components.seconds
        }
        #expect(try seconds("Date: \(HTTPDate.text(seconds: 784_111_777))\n") == wait)
        #expect(try seconds("Date: Sun Nov  6 08:49:37 1994\n") == wait)
        #expect(try seconds("") == nil)
    }

    @Test func `a near date in Retry-After needs no date of the response`() throws {
        let date = HTTPDate.text(seconds: SystemClock.seconds + 3_000)
        let head = try #require(try read("HTTP/1.1 503\nRetry-After: \(date)\n\n"))
        let wait = try #require(HTTPClient.Response(head: head).retryAfter)
        #expect(wait > .seconds(2_000) && wait <= .seconds(3_000))
    }
}
