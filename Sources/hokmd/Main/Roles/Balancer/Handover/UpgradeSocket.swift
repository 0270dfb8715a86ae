import Glibc
import Platform

/// The abstract Unix socket on which a balancer waits for `hokmd upgrade`.
///
/// Its name is `@hokmd/PID/NODE/RANDOM`. So the command finds it without a configuration, and no
/// other user can take the name first.
struct UpgradeSocket: Equatable {
    let process: pid_t
    let node: String
    private let name: String

    private static let prefix = "@hokmd"
    /// The kernel's list has about 100 bytes for each Unix socket of the machine.
    private static let listBytesMax = 64 << 20
    private static let waitingMax: CInt = 16

    /// Opens the socket of this process, and returns its descriptor.
    static func listen(node: String) throws(Failure) -> CInt {
        let name =
            "\(prefix)/\(getpid())/\(node)/\(String(UInt64.random(in: 0 ... .max), radix: 16))"
        let descriptor = socket(AF_UNIX, HandoverChannel.socketType, 0)
        guard descriptor >= 0, UnixAddress(name)?.use({ bind(descriptor, $0, $1) }) == 0,
            Glibc.listen(descriptor, waitingMax) == 0
        else {
            defer { close(descriptor) }
            throw Failure(.unavailable, "cannot open a Unix socket: \(SystemError.last)")
        }
        return descriptor
    }

    /// The sockets of all balancers in this network namespace.
    static func all() throws(Failure) -> [UpgradeSocket] {
        do {
            let list = try TextFile.read("/proc/self/net/unix", bytesMax: listBytesMax)
            return listed(in: String(decoding: list, as: UTF8.self))
        } catch { throw Failure(.unavailable, error.description) }
    }

    static func listed(in list: String) -> [UpgradeSocket] {
        // An accepted connection is listed under the name of its listener.
        let names = Set(list.split(separator: "\n").compactMap { $0.split(separator: " ").last })
        return names.sorted().compactMap { name in
            let parts = name.split(separator: "/")
            guard parts.count == 4, parts[0] == prefix, let process = pid_t(parts[1]) else {
                return nil
            }
            return UpgradeSocket(process: process, node: String(parts[2]), name: String(name))
        }
    }

    /// Returns nil unless the process whose ID is in the socket's name listens there.
    func connect() -> HandoverChannel? {
        let type = HandoverChannel.socketType | CInt(SOCK_NONBLOCK.rawValue)
        let channel = HandoverChannel(socket(AF_UNIX, type, 0), peer: "process \(process)")
        let result = UnixAddress(name)?.use { Glibc.connect(channel.descriptor, $0, $1) }
        return result == 0 && channel.credentials?.process == process ? channel : nil
    }
}
