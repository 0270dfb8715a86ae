import Backtest
import Core
import Policy
import Testing

/// Files with a load as programs export them and people save them.
@Suite struct TraceTests {
    private func read(_ text: String, _ options: TraceOptions = TraceOptions()) throws -> Trace {
        try Trace(file: Array(text.utf8), options: options)
    }

    private func problem(_ text: String, _ options: TraceOptions = TraceOptions()) -> String? {
        do throws(Trace.Fault) {
            _ = try Trace(file: Array(text.utf8), options: options)
            return nil
        } catch { return error.description }
    }

    @Test func `a trace is read in any of its spellings`() throws {
        let text =
            "timestamp,value\n2021-01-04 17:25:22,96150\r\n2021-01-04T17:30:03Z,5.5,x\n1609867803,0\n"
        let trace = try read(text)
        #expect(trace.samples.map(\.value) == [96_150, 5.5, 0])
        #expect(trace.samples[0].at == Moment(text: "2021-01-04T17:25:22Z"))
        #expect(trace.scaled(toPeak: 2100).peak == 2100)
        #expect(trace.remark == nil)
    }

    /// Each holds 96.5 players at 17:25 and 1104 at 17:30 on 4 January 2021, in UTC.
    @Test(arguments: [
        // hokmd policy record
        "time,players,cpu,ready\n2021-01-04T17:25:00Z,96.5,0.005,1\n2021-01-04T17:30:00Z,1104,0.1,2",
        // Excel in German, English and French
        "Zeit;Spieler\r\n04.01.2021 17:25;96,5\r\n04.01.2021 17:30;1104\r\n",
        "Datum;Uhrzeit;Spieler\n04.01.2021;17:25:00;96,5\n04.01.2021;17:30:00;1.104\n",
        "time,players\n1/4/2021 17:25,96.5\n1/4/2021 17:30,\"1,104\"\n1/14/2021 17:30,",
        "Date\tTime\tPlayers\n1/4/2021\t5:25:00 PM\t96.5\n1/4/2021\t5:30:00 PM\t1104\n1/31/2021\t1:00\t",
        "heure;joueurs\n04/01/2021 17:25;96,5\n04/01/2021 17:30;1\u{202F}104\n31/01/2021 0:00;\n",
        "sep=;\nplayers;time\n96.5;2021-01-04 17:25\n1104;2021-01-04 17:30\n",
        // Grafana: raw, formatted, series as rows, with local time
        "\u{FEFF}\"Time\",\"players\"\n1609781100000,96.5\n1609781160000,\n1609781400000,1104\n\n",
        "Time,hokmd_players\r\n2021-01-04 17:25:00,96.5\r\n2021-01-04 17:26:00,null\r\n2021-01-04 17:30:00,1104",
        "\"Series\";\"Time\";\"Value\"\n\"all\";\"2021-01-04T20:55:00+03:30\";96.5\n\"all\";\"2021-01-04T21:00:00+03:30\";1104",
        // pandas, with its index; the newest first; another zone in one hour; nanoseconds; a title and units
        ",time,value\n0,2021-01-04 17:25:00+00:00,96.5\n1,2021-01-04 17:30:00+00:00,1104\n",
        "value,time\n1104,2021-01-04T17:30:00.000Z\n96.5,2021-01-04T17:25:00.000Z\n",
        "time|n\n2021-01-04 17:25:00 +0000 UTC|96.5\n2021-01-04 12:30:00 -0500|1104\n",
        "t,n\n1609781100000000000,96.5\n1609781400000000000,1104\n",
        "Players of 2021\n\nTime (UTC),Players\n,count\n\n2021-01-04 17:25,96.5\n,\n2021-01-04 17:30,1104\n",
        // Prometheus' HTTP API, promtool query range, the same with -o json, promtool tsdb dump
        #"{"status":"success","data":{"resultType":"matrix","result":[{"metric":{},"values":[[1609781100,"96.5"],[1609781160.500,"NaN"],[1609781400.000,"1104"]]}]}}"#,
        "{} =>\n96.5 @[1609781100]\nNaN @[1609781160.5]\n1104 @[1609781400]\n",
        "hokmd_players{instance=\"a b\"} =>\n96.5 @[1609781100]\n1104 @[1609781400]\n",
        #"[{"metric":{},"values":[[1609781100,"96.5"],[1609781400,"1104"]]}]"#,
        "{__name__=\"p\", instance=\"s1\"} 96.5 1609781100000\n{__name__=\"p\", instance=\"s1\"} 1104 1609781400000\n",
    ])
    func `what other programs export is read`(text: String) throws {
        let trace = try read(text)
        #expect(trace.samples.map(\.value) == [96.5, 1104])
        #expect(trace.samples.map(\.at.text) == ["2021-01-04T17:25:00Z", "2021-01-04T17:30:00Z"])
        let hasOtherColumns = text.hasPrefix("time,players,cpu") || text.hasPrefix(#""Series""#)
        #expect((trace.remark != nil) == hasOtherColumns)
    }

    @Test func `a series that is empty at first is named, and a formatted number has a remedy`()
        throws
    {
        let rows = (0..<60).map { "\(1_609_781_100 + $0 * 60),5,\($0 < 55 ? "" : "7")\n" }
        #expect(try read("Time,s1,s2\n" + rows.joined()).remark?.contains("'s2'") == true)
        let reason = problem("Time,s1\n2021-01-04 17:25,980\n2021-01-04 17:30,1.20 K\n")
        #expect(reason?.contains("'Formatted data' switched off") == true)
    }

    @Test func `a file in UTF-16 is read, and one in an older encoding is refused`() throws {
        let text = "Zeit\tSpieler\r\n2021-01-04 17:25\t96,5\r\n2021-01-04 17:30\t1104\r\n"
        let bytes = ("\u{FEFF}" + text).utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
        #expect(try Trace(file: bytes).samples == (try read(text)).samples)
        let fault = #expect(throws: Trace.Fault.self) {
            try Trace(
                file: Array("Zeit;Z\u{E4}hler\n1;2\n2;3".unicodeScalars.map { UInt8($0.value) }))
        }
        #expect(fault?.description.hasPrefix("1: the text is not UTF-8") == true)
    }

    @Test func `dates that can be read in two ways are refused until the operator says how`() throws
    {
        let text = "time,players\n03/03/2021 10:00,1\n03/04/2021 10:00,2\n"
        let reason = try #require(problem(text))
        #expect(reason.hasPrefix("3: '03/04/2021 10:00' may have the day or the month first"))
        #expect(reason.contains("--date-order dmy or mdy"))
        for (order, last) in [(DateOrder.dayFirst, "2021-04-03"), (.monthFirst, "2021-03-04")] {
            let trace = try read(text, TraceOptions(dateOrder: order))
            #expect(trace.end.text == "\(last)T10:00:00Z")
        }
        // Another line settles it, and two must not disagree.
        #expect(try read(text + "13/04/2021 10:00,3").end.text == "2021-04-13T10:00:00Z")
        #expect(
            problem(text + "13/04/2021 10:00,3\n04/14/2021 10:00,4")
                == "5: '04/14/2021 10:00' has the month first, unlike line 4")
    }

    @Test func `numbers that can be read in two ways are refused`() throws {
        let text = "time;players\n2021-01-04 10:00;1,234\n2021-01-04 10:01;2,345\n"
        #expect(problem(text)?.hasPrefix("2: '1,234' may have a decimal comma") == true)
        #expect(try read(text + "2021-01-04 10:02;0,5").samples[0].value == 1.234)
        #expect(try read(text + "2021-01-04 10:02;1,234.5").samples[0].value == 1234)
    }

    @Test func `another column can be named, and a choice among several is told`() throws {
        let text = "time,s1,s2\n1,2,3\n2,4,5\n"
        let trace = try read(text)
        #expect(trace.samples.map(\.value) == [2, 4])
        #expect(trace.remark == "the load is column 's1'; ignored unless --column names one: 's2'")
        #expect(try read(text, TraceOptions(column: "S2")).samples.map(\.value) == [3, 5])
        #expect(
            problem(text, TraceOptions(column: "s3"))
                == "1: no column 's3'; there are 'time', 's1', 's2'")
    }

    @Test(arguments: [
        ("", "1: fewer than two"), ("time,value\n1,2\n", "3: fewer than two"),
        ("1,2\n1,3\n", "2: not later"), ("1,2\n2\n", "2: expected 'time,value'"),
        ("1,2\nyesterday,3\n", "2: 'yesterday' is no time"), ("1,2\n2,nan\n", "3: fewer than two"),
        ("1,2\n2,-1\n", "2: '-1' is not a number"),
        ("1,2\n2,96.2 K\n", "2: '96.2 K' is not a number"),
        ("1,2\n99999999999999999999,1\n", "2: '99999999999999999999' is no time"),
        ("t,n\n44200.725,1\n1609781100,2\n", "2: '44200.725' is no time"),
        ("t,n\n1.60978E+12,1\n", "2: '1.60978E+12' is no time"),
        ("time,n\n2021-02-30 10:00,1\n", "2: '2021-02-30 10:00' is no time"),
        ("time,n\n1,1\n2,1\n1,2\n2,2\n", "4: not later"),
        (
            "{\"status\":\"error\",\"error\":\"parse error\"}",
            "1: Prometheus refused the query: 'parse"
        ),
        ("{\"data\":{\"result\":[]}}", "1: the query found nothing"),
        ("{\"data\":{\"result\":[{},{}]}}", "1: more than one series; query one, as in sum("),
        ("{\"data\":{\"result\":[{\"value\":[1,\"2\"]}]}}", "1: there is one value only"),
        ("{\"a\":1}", "1: this JSON is not a response of Prometheus"),
        ("[1", "1: this is not JSON"),
        ("a{} =>\n1 @[1]\nb{} =>\n1 @[1]\n", "3: more than one series"),
    ])
    func `a bad trace is refused with its line and value`(text: String, reason: String) {
        #expect(problem(text)?.hasPrefix(reason) == true, "\(problem(text) ?? "accepted")")
    }

    @Test func `any trace comes back from any table that it is written to`() throws {
        var generator = SplitMix64(seed: seed)
        for _ in 0..<500 {
            let samples = Self.samples(using: &generator)
            let text = Self.table(samples, using: &generator)
            let trace = try read(text)
            #expect(trace.samples == samples, "SEED=\(seed)\n\(text)")
            // A damaged file is read or refused, without a crash.
            var bytes = Array(text.utf8)
            for _ in 0..<3 {
                let place = Int.random(in: 0..<bytes.count, using: &generator)
                bytes[place] = .random(in: 0 ... .max, using: &generator)
            }
            _ = try? Trace(file: bytes)
        }
    }

    private static func samples(using generator: inout SplitMix64) -> [Trace.Sample] {
        var at = Moment(seconds: 1_600_000_020)
        return (0..<Int.random(in: 3...20, using: &generator)).map { _ in
            at = at + .seconds(60 * Int.random(in: 1...20_000, using: &generator))
            return Trace.Sample(
                at: at, value: Double(Int.random(in: 0...20_000, using: &generator)) / 2)
        }
    }

    /// In one way of writing each for the separator, the numbers, the times and the columns.
    private static func table(
        _ samples: [Trace.Sample], using generator: inout SplitMix64
    ) -> String {
        let separator = [",", ";", "\t"].randomElement(using: &generator) ?? ","
        let hasComma = separator != "," && Bool.random(using: &generator)
        let isQuoted = Bool.random(using: &generator)
        let form = Int.random(in: 0..<5, using: &generator)
        let isValueFirst = Bool.random(using: &generator)
        let lineEnd = Bool.random(using: &generator) ? "\r\n" : "\n"
        let rows = samples.map { sample -> [String] in
            let date = sample.at.text.prefix(10).split(separator: "-")
            let clock = sample.at.text.dropFirst(11).prefix(8)
            let time =
                switch form {
                case 0: sample.at.text
                case 1: "\(sample.at.seconds)"
                case 2: "\(sample.at.milliseconds)"
                case 3: "\(date[2]).\(date[1]).\(date[0]) \(clock)"
                default: "\(date[0])/\(date[1])/\(date[2]) \(clock)+00:00"
                }
            let value = "\(sample.value)".split(separator: ".").joined(
                separator: hasComma ? "," : ".")
            return isValueFirst ? [value, "x", time] : [time, value, "x"]
        }
        let names = isValueFirst ? ["players", "note", "time"] : ["time", "players", "note"]
        return ([names] + rows).map { row in
            row.map { isQuoted ? "\"\($0)\"" : $0 }.joined(separator: separator) + lineEnd
        }.joined()
    }
}
