import Core
import Platform
import Testing

@testable import HTTPClient

@Suite struct ResponseTests {
    private func response(_ fields: String) -> HTTPClient.Response {
        var response = HTTPClient.Response()
        for line in fields.utf8.split(separator: 0x0A) {
            Array(line).withUnsafeBytes { response.add(line: $0) }
        }
        return response
    }

    @Test func `folded lines are joined, and a field is found in any case`() {
        let response = response("HTTP/1.1 201\r\nAb: 0\r\nA: b\r\n\t c\nodd\na: d\n")
        #expect(response.header("a") == "b c" && response.header("odd") == nil)
    }

    @Test(arguments: [
        ("Sunday, 06-Nov-94 08:50:07 GMT", Int64?(30)), ("Sun Nov  6 08:50:07 1994", 30),
        ("Sun, 06 Nov 1994\r\n 08:50:07 +0000", 30), ("Sun, 06 Nov 1994 12:20:07 +0330", 30),
        ("Fri, 31 Dec 9999 23:59:59 GMT", 0xFFFF_FFFF), ("Mon, 01 Jan 1900 00:00:00 GMT", 0),
        ("Sun, 65535 Nov 65535 65535:65535:65535 GMT", nil), ("9223372036854775807", nil),
    ])
    func `a distant date in Retry-After counts only from the response's date`(
        text: String, wait: Int64?
    ) {
        func seconds(_ fields: String) -> Int64? {
            response("\(fields)Retry-After: \(text)\n").retryAfter?.components.seconds
        }
        #expect(seconds("Date: \(HTTPDate.text(seconds: 784_111_777))\n") == wait)
        #expect(seconds("Date: Sun Nov  6 08:49:37 1994\n") == wait)
        #expect(seconds("") == nil)
    }

    @Test func `a near date in Retry-After needs no date of the response`() throws {
        let date = HTTPDate.text(seconds: SystemClock.seconds + 3_000)
        let wait = try #require(response("Retry-After: \(date)\n").retryAfter)
        #expect(wait > .seconds(2_000) && wait <= .seconds(3_000))
    }
}
