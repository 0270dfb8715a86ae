import Glibc
import Gossip
import Platform

/// The process that listens on a port, as far as /proc shows it to this user.
struct PortOwner: CustomStringConvertible {
    private let user: String
    /// Nil without root for the process of another user, and for a node, which hides its files.
    private let process: String?

    /// Enough for a table of sockets, which begins with those that listen.
    private static let bytesMax = 1 << 20

    /// Returns nil if nothing listens on the port.
    init?(of address: HostPort) {
        // The states LISTEN and, for a UDP socket without a peer, CLOSE.
        let tables = [("tcp", "0A"), ("tcp6", "0A"), ("udp", "07"), ("udp6", "07")]
        let sockets = tables.compactMap { Self.socket(in: $0, state: $1, at: address) }
        guard let socket = sockets.first, let id = uid_t(socket[7]) else { return nil }
        user = getpwuid(id).map { String(cString: $0.pointee.pw_name) } ?? "\(id)"
        let processes = ((try? Folder.names(in: "/proc")) ?? []).filter { Int($0) != nil }
        process = processes.first { Self.process($0, hasSocket: socket[9]) }
    }

    /// The columns of the first socket in a table of `/proc/net` that has this state and address.
    private static func socket(
        in table: String, state: String, at address: HostPort
    ) -> [Substring]? {
        for line in lines("self/net/\(table)") {
            let columns = line.split(separator: " ")
            guard columns.count > 9, columns[3] == state else { continue }
            if overlaps(columns[1], address) { return columns }
        }
        return nil
    }

    /// "taken", and by which process if that is known.
    static func taken(_ address: String) -> String {
        let owner = (try? HostPort(text: address)).flatMap(PortOwner.init)
        return owner.map { "taken by \($0)" } ?? "taken"
    }

    /// False if the process is hokmd, or if this user can't see it.
    var isOtherProgram: Bool { process.map { Self.lines("\($0)/comm") != ["hokmd"] } ?? false }

    /// Whether the process is a balancer that a scaler has launched.
    var isLaunchedBalancer: Bool {
        let words =
            process.flatMap { Self.lines("\($0)/cmdline").first }?.split(separator: "\0") ?? []
        return zip(words, words.dropFirst()).contains {
            $0 == "--name" && LaunchedNode.mode(of: String($1)) == .balancer
        }
    }

    /// The systemd service that the process belongs to.
    var unit: String? {
        let group = process.flatMap { Self.lines("\($0)/cgroup").last?.split(separator: "/").last }
        return group.flatMap { $0.hasSuffix(".service") ? String($0) : nil }
    }

    var description: String {
        guard let process, let name = Self.lines("\(process)/comm").first else {
            let hint = user == PackageService.user ? ", probably \(PackageService.unit)" : ""
            return "a process of the user \(user)\(hint)"
        }
        let details = ["process \(process)", unit].compactMap(\.self).joined(separator: ", ")
        return TerminalStyle.clean("\(name) (\(details))")
    }

    /// Compares an entry such as `0100007F:1F90`. Only two different IPv4 hosts are told apart.
    private static func overlaps(_ entry: Substring, _ address: HostPort) -> Bool {
        let parts = entry.split(separator: ":")
        guard parts.count == 2, Int(parts[1], radix: 16) == address.port else { return false }
        var wanted = in_addr()
        guard parts[0].count == 8, let bound = UInt32(parts[0], radix: 16), bound != 0,
            inet_pton(AF_INET, address.host, &wanted) == 1
        else { return true }
        return [0, bound].contains(wanted.s_addr)
    }

    private static func process(_ id: String, hasSocket inode: Substring) -> Bool {
        let wanted = "socket:[\(inode)]".utf8.map(CChar.init)
        var target = [CChar](repeating: 0, count: wanted.count)
        return ((try? Folder.names(in: "/proc/\(id)/fd")) ?? []).contains {
            readlink("/proc/\(id)/fd/\($0)", &target, wanted.count) == wanted.count
                && target == wanted
        }
    }

    private static func lines(_ file: String) -> [Substring] {
        File.content("/proc/\(file)", bytesMax: bytesMax).split(separator: "\n")
    }
}
