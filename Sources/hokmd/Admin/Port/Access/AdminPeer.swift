internal import CKernel
internal import Glibc
internal import NIOCore

/// The other end of a connection to the admin port.
struct AdminPeer: Sendable {
    /// The IP address.
    let address: String
    /// Whether the socket belongs to root or to the node's own user, who can both read the node's keys.
    let isPrivileged: Bool
}

extension AdminPeer {
    init(of channel: any Channel) {
        let user = channel.remoteAddress?.withSockAddr { remote, _ in
            channel.localAddress?.withSockAddr { local, _ in hokmd_socket_owner(remote, local) }
        }
        address = channel.remoteAddress?.ipAddress ?? "?"
        isPrivileged = user == 0 || user == Int(geteuid())
    }
}
