import Glibc
import Load
import Platform

/// A server process, observed through its log and /proc. All times are seconds since 1970.
struct ObservedNode {
    let name: String
    let process: ChildProcess

    /// The time of the clock that the logs use, cut to their resolution of a millisecond.
    static var now: Double { Double(SystemClock.milliseconds) / 1_000 }

    init(binary: String, name: String, seed: String?) throws {
        self.name = name
        let ports = ["--gossip", "--link", "--admin"].flatMap { [$0, "127.0.0.1:0"] }
        process = try ChildProcess.start(
            [binary, "--mode", "server", "--name", name, "--log-level", "debug"] + ports
                + (seed.map { ["--join", $0] } ?? []))
    }

    /// The log lines that contain all these words.
    func lines(with words: [String]) -> [LoggedLine] {
        process.lines.filter { line in words.allSatisfy { strstr(line, $0) != nil } }
            .map(LoggedLine.init)
    }

    var cpuSeconds: Double {
        (statField(14) + statField(15)) / Double(sysconf(Int32(_SC_CLK_TCK)))
    }

    var residentMegabytes: Double { statField(24) * Double(getpagesize()) / Double(1 << 20) }

    /// The rate between the node's last two traffic reports.
    var bytesSentPerSecond: Double? {
        let reports = Array(lines(with: ["gossip traffic"]).suffix(2))
        let bytes = reports.compactMap { $0["bytes-sent"].flatMap { Double($0) } }
        guard bytes.count == 2 else { return nil }
        return (bytes[1] - bytes[0]) / (reports[1].time - reports[0].time)
    }

    /// A field of /proc/PID/stat, numbered as in proc(5). Field 2 is a name in parentheses.
    private func statField(_ number: Int) -> Double {
        let text = String(decoding: readFile("/proc/\(process.pid)/stat") ?? [], as: UTF8.self)
        let fields = text.split(separator: ")").last?.split(separator: " ") ?? []
        return fields.dropFirst(number - 3).first.flatMap(Double.init) ?? 0
    }
}

/// A line of a node's log in the text format.
struct LoggedLine {
    let text: String

    /// The line's first word, a time in UTC with milliseconds, as seconds since 1970.
    var time: Double {
        let parts = text.prefix { $0 != " " }.split { !$0.isNumber }.compactMap { Int32($0) }
        precondition(parts.count == 7, "a log line must begin with its time: \(text)")
        var date = tm()
        date.tm_year = parts[0] - 1900
        date.tm_mon = parts[1] - 1
        date.tm_mday = parts[2]
        date.tm_hour = parts[3]
        date.tm_min = parts[4]
        date.tm_sec = parts[5]
        return Double(timegm(&date)) + Double(parts[6]) / 1_000
    }

    subscript(key: String) -> String? {
        text.split(separator: " ").first { $0.hasPrefix(key + "=") }
            .map { String($0.dropFirst(key.count + 1)) }
    }
}
