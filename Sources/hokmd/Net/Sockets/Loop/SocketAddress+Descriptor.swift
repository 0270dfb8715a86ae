internal import Glibc
internal import NIOCore

extension SocketAddress {
    static func local(of descriptor: CInt) -> SocketAddress? {
        SocketAddress { getsockname(descriptor, $0, &$1) }
    }

    static func peer(of descriptor: CInt) -> SocketAddress? {
        SocketAddress { getpeername(descriptor, $0, &$1) }
    }

    /// The IP address that a system call writes; `nil` if the call returns a negative number.
    init?(_ call: (UnsafeMutablePointer<sockaddr>, _ bytes: inout socklen_t) -> CInt) {
        var storage = sockaddr_storage()
        var bytes = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let status = withUnsafeMutablePointer(to: &storage) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { call($0, &bytes) }
        }
        guard status >= 0 else { return nil }
        switch CInt(storage.ss_family) {
        case AF_INET:
            self.init(withUnsafeBytes(of: storage) { $0.load(as: sockaddr_in.self) }, host: "")
        case AF_INET6:
            self.init(withUnsafeBytes(of: storage) { $0.load(as: sockaddr_in6.self) }, host: "")
        default: return nil
        }
    }
}
