import Core
import Game
import Gateway
import Gossip
import Logging
import Rooms
import YAML

/// The role of a node in its cluster.
enum Mode: String, SettingValue, CaseIterable {
    /// Hosts rooms.
    case server
    /// Keeps the players' connections.
    case balancer
    /// Starts and stops servers.
    case scaler
    /// Does all of this in one process.
    case all
}

/// The format of log lines.
enum LogFormat: String, SettingValue, CaseIterable {
    case logfmt, json
}

extension Logger.Level: SettingValue {}

extension BotStrength: SettingValue {}

extension Durability: SettingValue {}

extension ProxyProtocolUse: SettingValue {}

extension NodeLocation.Copies: SettingValue {}

extension Duration: SettingValue {
    static var placeholder: String { "TIME" }

    init(text: String) throws(InvalidValue) {
        guard let time = Duration(text: text[...]) else {
            throw InvalidValue(text, expected: "a time, as in 30s,")
        }
        self = time
    }
}

extension AddressNetwork: SettingValue {
    static var placeholder: String { "NETWORK" }

    init(text: String) throws(InvalidValue) {
        guard let network = AddressNetwork(text) else {
            throw InvalidValue(text, expected: "a network, as in 10.0.0.0/8 or 2001:db8::/32,")
        }
        self = network
    }

    var text: String { description }
}

/// The path of a file as the operator wrote it, relative to the working directory.
struct FilePath: SettingValue, Equatable {
    static let placeholder = "FILE"
    let text: String

    init(text: String) throws(InvalidValue) {
        guard !text.isEmpty, !text.utf8.contains(0) else {
            throw InvalidValue(text, expected: "a file's name")
        }
        self.text = text
    }
}

/// A node's name: 1 to 63 letters, digits, `.`, `_` and `-`, so that it needs no quotation marks in
/// a log, a metric or a command.
struct NodeName: SettingValue, Equatable {
    static let placeholder = "NODE"
    let text: String

    init(text: String) throws(InvalidValue) {
        guard (1...63).contains(text.utf8.count), text.utf8.allSatisfy(HostPort.isNameByte) else {
            throw InvalidValue(text, expected: "a name of letters, digits, '.', '_' and '-'")
        }
        self.text = text
    }
}

/// A cluster's name, with the same characters as a node's. Nodes ignore messages from clusters with
/// another name.
struct ClusterName: SettingValue, Equatable {
    static let placeholder = "CLUSTER"
    let text: String

    init(text: String) throws(InvalidValue) {
        self.text = try NodeName(text: text).text
    }

    private init(_ text: String) { self.text = text }

    static let standard = ClusterName("hokm")
}

/// The name of a failure domain, such as a rack or a data centre: 1 to 32 letters, digits, `.`, `_`
/// and `-`.
struct ZoneName: SettingValue, Equatable {
    static let placeholder = "ZONE"
    let text: String

    init(text: String) throws(InvalidValue) {
        guard text.utf8.count <= 32, let name = try? NodeName(text: text) else {
            throw InvalidValue(
                text, expected: "a name of up to 32 letters, digits, '.', '_' and '-'")
        }
        self.text = name.text
    }
}

/// The name of a region. It has the same syntax as the name of a zone.
struct RegionName: SettingValue, Equatable {
    static let placeholder = "REGION"
    let text: String

    init(text: String) throws(InvalidValue) { self.text = try ZoneName(text: text).text }
}

/// A host name or IP address, without a port.
struct HostName: SettingValue, Equatable {
    static let placeholder = "HOST"
    let text: String

    init(text: String) throws(InvalidValue) {
        let bracketed = text.contains(":") && !text.hasPrefix("[") ? "[\(text)]" : text
        guard let host = try? HostPort(text: "\(bracketed):0") else {
            let hasPort = (try? HostPort(text: text)) != nil
            let hint = " without a port; advertise-gossip-port and advertise-link-port name ports"
            throw InvalidValue(text, expected: "a host's name or address" + (hasPort ? hint : ""))
        }
        self.text = host.host
    }
}

/// The number of a port that other nodes connect to.
struct PortNumber: SettingValue, Equatable {
    static let placeholder = "PORT"
    let number: UInt16

    var text: String { "\(number)" }

    init(text: String) throws(InvalidValue) {
        guard let number = UInt16(text), number > 0 else {
            throw InvalidValue(text, expected: "a port from 1 to 65535")
        }
        self.number = number
    }
}

/// Consecutive ports, as in `7700-7799`.
struct PortRange: SettingValue, Equatable {
    static let placeholder = "FIRST-LAST"
    static let standard = PortRange(7700...7799)
    let numbers: ClosedRange<Int>

    var text: String { "\(numbers.lowerBound)-\(numbers.upperBound)" }

    private init(_ numbers: ClosedRange<Int>) { self.numbers = numbers }

    init(text: String) throws(InvalidValue) {
        let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { UInt16($0) }
        guard ends.count == 2, let first = ends[0], let last = ends[1], 0 < first, first < last
        else {
            throw InvalidValue(text, expected: "a range of two or more ports, as in 7700-7799,")
        }
        numbers = Int(first)...Int(last)
    }
}

/// The path of a folder as the operator wrote it, relative to the working directory.
struct FolderPath: SettingValue, Equatable {
    static let placeholder = "DIR"
    let text: String

    init(text: String) throws(InvalidValue) {
        guard !text.isEmpty, !text.utf8.contains(0) else {
            throw InvalidValue(text, expected: "a folder's name")
        }
        self.text = text
    }
}

/// A range of durations: `500ms..1400ms`. A single duration stands for both bounds.
struct DurationRange: SettingValue, Equatable {
    static let placeholder = "TIME..TIME"
    let lower: Duration
    let upper: Duration

    /// `lower` must not exceed `upper`.
    init(_ lower: Duration, _ upper: Duration) {
        precondition(lower <= upper, "the lower bound must not exceed the upper bound")
        self.lower = lower
        self.upper = upper
    }

    init(text: String) throws(InvalidValue) {
        let dots = text.indices.first { text[$0...].hasPrefix("..") }
        guard let lower = Duration(text: text[..<(dots ?? text.endIndex)]),
            let upper = Duration(text: dots.map { text[$0...].dropFirst(2) } ?? text[...])
        else { throw InvalidValue(text, expected: "a time or two, as in 500ms..1400ms,") }
        guard lower <= upper else {
            throw InvalidValue("\(quoted(text)) has the longer time first")
        }
        self.init(lower, upper)
    }

    var text: String { lower == upper ? lower.text : "\(lower.text)..\(upper.text)" }
}

/// The origin of a web page, or `*` for every origin.
struct Origin: SettingValue, Equatable {
    static let placeholder = "ORIGIN"
    /// The origin as browsers send it.
    let text: String

    init(text: String) throws(InvalidValue) {
        guard let text = text == "*" ? text : WebOrigin(text)?.description else {
            throw InvalidValue(text, expected: "an origin such as https://play.example.org")
        }
        self.text = text
    }
}

/// How often one address may do something in a minute.
struct QuotaSetting: SettingValue, Equatable {
    /// 0 for no limit; nil if the gateway derives it from the limit of connections.
    let perMinute: Int?

    static let placeholder = "N|auto|off"

    init(perMinute: Int?) { self.perMinute = perMinute }

    init(text: String) throws(InvalidValue) {
        switch text.lowercased() {
        case "auto": perMinute = nil
        // Tools that read YAML 1.1 write `off` back as `false`.
        case "off", "false": perMinute = 0
        default:
            guard let number = Int(text), (1...1_000_000).contains(number) else {
                throw InvalidValue(text, expected: "auto, off or a number from 1 to 1000000")
            }
            perMinute = number
        }
    }

    var text: String { perMinute.map { $0 == 0 ? "off" : String($0) } ?? "auto" }
}

// These let a row of `Settings.table` set a property whose type is no `SettingValue`.

extension Optional<Int> {
    var quota: QuotaSetting {
        get { QuotaSetting(perMinute: self) }
        set { self = newValue.perMinute }
    }
}

extension UInt32 {
    var number: Int {
        get { Int(self) }
        set { self = UInt32(clamping: newValue) }
    }
}

extension ClosedRange<Duration> {
    /// Rooms count in whole milliseconds.
    var asSetting: DurationRange {
        get { DurationRange(lowerBound, upperBound) }
        set {
            self =
                .milliseconds(
                    newValue.lower.wholeMilliseconds)...Duration.milliseconds(
                    newValue.upper.wholeMilliseconds)
        }
    }
}
