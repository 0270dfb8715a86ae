import Testing

@testable import hokmd

@Suite struct OpenMatchesTests {
    @Test(arguments: [
        "-A1", "=1", "+1", "@a", "007", "1e5", "1.10", "12:30", "2027-01-04", "123456789012",
    ])
    func `an ID that a spreadsheet would change gets an apostrophe`(id: String) {
        #expect(RestoreCommand.spreadsheetText(id) == "'" + id)
    }

    @Test(arguments: ["league-7", "4711", "e", "9f1c2a-77"])
    func `any other ID stays as it is`(id: String) {
        #expect(RestoreCommand.spreadsheetText(id) == id)
    }
}
