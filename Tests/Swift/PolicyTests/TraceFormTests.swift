import Backtest
import Policy
import Testing

/// Dates, numbers and further rows as spreadsheets and people write them into a trace.
@Suite struct TraceFormTests {
    private func read(_ text: String) throws -> Trace { try Trace(file: Array(text.utf8)) }

    private func table(_ values: [String], separator: String) -> String {
        "time\(separator)players\n"
            + values.enumerated().map { "2026-03-12 2\($0):00\(separator)\($1)\n" }.joined()
    }

    @Test(arguments: [
        "12 Mar 2026 20:00", "12-Mar-26 20:00:00", "12 March 2026, 8:00 PM", "2026-Mar-12 20:00",
        "Mar 12, 2026 8 PM", "Thursday, March 12th, 2026 at 8pm", "Mar 12, 2026 @ 20:00:00.000",
        "Thu, 12 Mar 2026 20:00:00 GMT", "Thu Mar 12 20:00:00 UTC 2026", "Thu 3/12/2026 20:00",
        "Thu Mar 12 2026 23:30:00 GMT+0330 (Iran Standard Time)", "12/Mar/2026:21:00:00 +0100",
        "Do., 12. März 2026 20:00", "12 mars 2026 à 20:00", "12 de marzo de 2026 20:00",
        "46093.8333333333", "46093,833333", "۲۰۲۶-۰۳-۱۲ ۲۰:۰۰",
    ])
    func `a date is read with words and as a day number`(time: String) throws {
        for names in ["", "time;players\n", "Zeit;Spieler\n"] {
            let trace = try read("\(names)\(time);950\n3/13/2026 10:00;1200\n")
            #expect(trace.start.text == "2026-03-12T20:00:00Z")
            #expect(trace.samples.count == 2 && trace.remark == nil)
        }
    }

    @Test(arguments: [
        "time,n\n12 Mar 2026,1\n13 Mar 2026,2", "time,n\n46093,1\n46094,2",
        "time,n\n46093,1\n46093.5,1\n46094,2", "date,time,n\n46093,0,1\n46094,0:00,2",
        "date;time;n\n12 Mar 2026;0:00;1\n13 Mar 2026;12:00 AM;2",
    ])
    func `whole days are read`(text: String) throws {
        let trace = try read(text)
        #expect(
            [trace.start.text, trace.end.text] == ["2026-03-12T00:00:00Z", "2026-03-13T00:00:00Z"])
    }

    @Test func `seconds of a day are no day numbers`() throws {
        #expect(try read("time,n\n43200,1\n43260,2").end.text == "1970-01-01T12:01:00Z")
    }

    @Test(
        arguments: [
            (
                ["950", "1.200", "2.100"], ";", [950, 1200, 2100],
                "'1.200' in line 3 is read as 1200"
            ),
            (["1.234", "2.345"], ";", [1234, 2345], "'1.234' in line 2 is read as 1234"),
            (["950", "1.200"], "\t", [950, 1200], "'1.200' in line 3 is read as 1200"),
            (["950", "\"1,200\""], ",", [950, 1200], "'1,200' in line 3 is read as 1200"),
            (["1.234", "2.500"], ",", [1.234, 2.5], "'1.234' in line 2 is read as a fraction"),
            (
                ["1,200", "2,100"], ",", [1, 2], "line 2 has more cells than the columns have names"
            ),
            (["1.200", "0.125"], ";", [1.2, 0.125], nil),
            (["1.200", "1104"], ";", [1.2, 1104], nil),
            (["1.200", "2,5"], ";", [1200, 2.5], nil),
            (["۹۵۰", "۱٬۲۰۰", "#DIV/0!", "９٫５"], ",", [950, 1200, 9.5], nil),
        ] as [([String], String, [Double], String?)])
    func `a mark that may separate thousands is never guessed silently`(
        values: [String], separator: String, numbers: [Double], remark: String?
    ) throws {
        let trace = try read(table(values, separator: separator))
        #expect(trace.samples.map(\.value) == numbers)
        #expect(trace.remark.map { String($0.prefix(remark?.count ?? 200)) } == remark)
    }

    @Test(arguments: [
        "Total,30", "Grand Total,30\nAverage,15.5\n\nSource: our dashboard", ",30",
        "Summe,=SUM(B2:B3)",
        "(2 rows)", "جمع,30",
    ])
    func `sums and notes below the table are left out with a remark`(footer: String) throws {
        let trace = try read(table(["10", "20"], separator: ",") + footer)
        #expect(trace.samples.map(\.value) == [10, 20])
        #expect(trace.remark?.hasPrefix("line 4 has no time and is left out") == true)
    }

    @Test func `sums and repeated names between the samples are left out`() throws {
        let trace = try read(
            "date,time,n\nTotal,,30\n2026-03-12,20:00,10\n2026-03-12 Total,,10\ndate,time,n\n"
                + "2026-03-13,20:00,20\n")
        #expect(trace.samples.map(\.value) == [10, 20])
        #expect(trace.end.text == "2026-03-13T20:00:00Z")
        #expect(trace.remark == "line 2 has no time and is left out, as are 2 more")
    }

    @Test(arguments: [
        ("time,n\n1,1\n2,1\nnoon,5\n3,1", "4: 'noon' is no time"),
        ("time,n\n1,1\n2,1\n" + String(repeating: "noon,5\n", count: 11), "4: 'noon' is no time"),
        ("time,n\n31 Feb 2026,1", "2: '31 Feb 2026' is no time"),
        ("time,n\n12 jui 2026,1", "2: '12 jui 2026' is no time"),
        ("time,n\n1404/12/21 20:00,1", "Gregorian calendar"),
        ("time,n\n1,950\n2,1,200", "3: more cells than the columns have names; if '1,200'"),
    ])
    func `a row that may be a sample is never left out or misread`(text: String, reason: String) {
        let fault = #expect(throws: Trace.Fault.self) { try Trace(file: Array(text.utf8)) }
        #expect(fault?.description.contains(reason) == true, "\(fault?.description ?? "")")
    }
}
