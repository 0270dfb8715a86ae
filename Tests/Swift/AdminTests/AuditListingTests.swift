import ArgumentParser
import Testing

@testable import hokmd

@Suite struct AuditListingTests {
    private let log = Array(
        #"""
        {"seq":1,"time":"2020-03-01T10:00:00.250Z","node":"b1","event":"member failed","member":"S2"}
        {"seq":2,"time":"2020-03-02T00:00:00.000Z","node":"b1","event":"action","action":"keys use","by":"ops"}
        {"seq":3,"time":"2020-03-0
        {"seq":3,"time":"2020-03-03T10:00:00.000Z","node":"b1","event":"action ended","subject":"a by=x\u202e","claimed":"ops","mac":"s2"}
        """#.utf8)

    @Test(
        arguments: [
            ([], [1, 2, 3]), (["--by", "ops"], [2, 3]), (["--event", "action"], [2, 3]),
            (["--event", "act"], []), (["--action", "keys"], [2]), (["--match", "s2"], [1]),
            (["--since", "2020-03-02"], [2, 3]), (["--until", "2020-03-02T03:30+03:30"], [1]),
            (["--since", "2h"], []), (["--by", "ops", "--until", "2020-03-03"], [2]),
        ] as [([String], [Int])])
    func `filters select entries`(options: [String], numbers: [Int]) throws {
        var listing = AuditListing(filter: try AuditFilter.parse(options), isJSON: false)
        let found = listing.lines(of: log).map { String($0.split(separator: " ")[2]) }
        #expect(found == numbers.map { "#\($0)" })
        #expect(listing.skippedCount == 1)
    }

    @Test func `a value can imitate no field and controls no terminal`() throws {
        var listing = AuditListing(filter: try AuditFilter.parse([]), isJSON: false)
        let line = listing.lines(of: log).last
        #expect(
            line
                == "2020-03-03T10:00:00.000Z b1 #3 action ended subject=\"a by=x\u{FFFD}\" claimed=ops"
        )
    }

    @Test(arguments: [["--since", "yesterday"], ["--since", "1h", "--until", "2h"]])
    func `impossible times are refused`(options: [String]) {
        #expect(throws: (any Error).self) { try AuditFilter.parse(options) }
    }
}
