import ArgumentParser
import Core
import Load
import NIOCore
import URLs
import YAML

/// A duration on the command line: `600s`, `200ms`.
struct TimeArgument: ExpressibleByArgument, Equatable {
    let duration: Duration

    /// Limits the value, so that calculations with a few durations can't overflow.
    static let timeMax = Duration.seconds(1_000 * 3_600)

    init(_ duration: Duration) { self.duration = duration }

    init?(argument: String) {
        guard let duration = Duration(text: argument), duration <= Self.timeMax else { return nil }
        self.init(duration)
    }

    var amount: TimeAmount { TimeAmount(duration) }
    var defaultValueDescription: String { duration.text }
}

/// How long simulated players think before a move: a range of durations.
struct ThinkArgument: ExpressibleByArgument, Equatable {
    let bounds: ClosedRange<TimeAmount>
    private let text: String

    init(_ range: DurationRange) {
        text = range.text
        // A single duration becomes a range around it. Otherwise tables that start together would
        // play in lockstep.
        bounds =
            range.lower == range.upper
            ? TimeAmount(range.lower * 0.5)...TimeAmount(range.lower * 1.5)
            : TimeAmount(range.lower)...TimeAmount(range.upper)
    }

    init?(argument: String) {
        guard let range = try? DurationRange(text: argument), range.upper <= TimeArgument.timeMax
        else { return nil }
        self.init(range)
    }

    var defaultValueDescription: String { text }
}

/// A range of player numbers: `10-1000`.
struct PlayersArgument: ExpressibleByArgument, Equatable {
    let range: ClosedRange<Int>

    /// More than one machine can simulate.
    static let playersMax = 1_000_000

    init?(argument: String) {
        let parts = argument.split(separator: "-", omittingEmptySubsequences: false)
        let numbers = parts.compactMap { try? Int(text: String($0)) }
        guard parts.count == 2, numbers.count == 2, numbers[0] >= 1, numbers[0] <= numbers[1],
            numbers[1] <= Self.playersMax
        else { return nil }
        range = numbers[0]...numbers[1]
    }
}

/// The address that simulated players connect to: `ws://HOST:PORT` or `wss://HOST:PORT`. The default ports are the
/// same as for HTTP and HTTPS. Below a `base-path`, the socket's whole path follows.
struct LoadTarget: ExpressibleByArgument, Equatable {
    let address: HostPort
    let isSecure: Bool
    private(set) var basePath = ""

    init(_ address: HostPort, isSecure: Bool = false) {
        self.address = address
        self.isSecure = isSecure
    }

    init?(argument: String) {
        guard let url = URLParts(argument), ["ws", "wss"].contains(url.scheme), !url.hasUser,
            url.port != 0, url.target == "/" || url.target.hasSuffix(Endpoint.path),
            let base = try? BasePathSetting(text: "/\(url.target.dropLast(Endpoint.path.count))")
        else { return nil }
        let isSecure = url.scheme == "wss"
        let address = HostPort(host: url.host, port: url.port ?? (isSecure ? 443 : 80))
        self.init(address, isSecure: isSecure)
        basePath = base.prefix
    }

    var text: String {
        "\(isSecure ? "wss" : "ws")://\(address.text)\(basePath.isEmpty ? "" : basePath + Endpoint.path)"
    }
    var defaultValueDescription: String { text }
}
