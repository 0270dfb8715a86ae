internal import Glibc
package import NIOCore
package import Platform

/// One `hokmd` process of a fleet.
package final class Node: Sendable {
    package enum Mode: String, Sendable {
        case server, balancer, all, scaler

        var hasRooms: Bool { self == .server || self == .all }
        var hasPlayers: Bool { self == .balancer || self == .all }
        /// The first letter of the names of such nodes.
        var letter: Character {
            switch self {
            case .server: "s"
            case .balancer: "b"
            case .all: "a"
            case .scaler: "p"
            }
        }
    }

    package let name: String
    package let mode: Mode
    package let child: ChildProcess
    /// The IP address where it listens.
    package let host: String
    /// Whether it has a state directory.
    let hasDisk: Bool

    init(name: String, mode: Mode, host: String, hasDisk: Bool, child: ChildProcess) {
        self.hasDisk = hasDisk
        self.name = name
        self.mode = mode
        self.host = host
        self.child = child
    }

    package var isRunning: Bool { child.ending == nil }

    /// The current view as the node logged it.
    package struct InstalledView: Equatable, Sendable {
        package let number: Int
        package let servers: Int
        package let serving: Int
        package let voters: Int
    }

    package var view: InstalledView? {
        guard
            let line = child.lines.last(where: {
                $0.hasPart("view installed") && $0.hasPart("voters=")
            })
        else {
            return nil
        }
        func number(_ name: String) -> Int { Self.field(name, of: line).flatMap { Int($0) } ?? 0 }
        return InstalledView(
            number: number("number"), servers: number("servers"), serving: number("serving"),
            voters: number("voters"))
    }

    /// The address where it listens for `gossip`, `link`, `players` or `admin`; nil before it does.
    package func address(of what: String) -> String? {
        child.lines.lazy.filter { $0.hasPart("listening") }
            .compactMap { Self.field(what, of: $0) }.first
    }

    package var playersPort: Int? {
        address(of: "players")?.split(separator: ":").last.flatMap { Int($0) }
    }

    /// Where players connect; nil before it listens.
    package var endpoint: Endpoint? {
        guard let port = playersPort,
            let address = try? SocketAddress(ipAddress: host, port: port)
        else { return nil }
        return Endpoint(address: address, authority: "\(host):\(port)")
    }

    /// Whether it has logged a line with all these words.
    package func hasLogged(_ words: String...) -> Bool {
        child.lines.contains { line in words.allSatisfy { line.hasPart($0) } }
    }

    /// Ends the node at once, like a power failure.
    package func kill() { child.send(SIGKILL) }
    package func suspend() { child.send(SIGSTOP) }
    package func resume() { child.send(SIGCONT) }
    /// Asks the node to exit. A server drains first.
    package func terminate() { child.send(SIGTERM) }

    /// Waits until the process has ended.
    package func ended(within time: TimeAmount = .seconds(60)) async throws -> ProcessEnding {
        try await until("the end of \(name)", within: time) { !isRunning }
        guard let ending = child.ending else { throw ConditionNotMet(what: "the end of \(name)") }
        return ending
    }

    private static func field(_ name: String, of line: String) -> String? {
        line.split(separator: " ").first { $0.hasPrefix(name + "=") }
            .map { String($0.dropFirst(name.utf8.count + 1)) }
    }
}

extension String {
    /// Whether the string contains another one, compared byte by byte. `contains` of the standard
    /// library would link its regular expressions into the program, which adds a megabyte.
    package func hasPart(_ part: String) -> Bool {
        part.isEmpty || utf8.indices.contains { utf8[$0...].starts(with: part.utf8) }
    }
}
