import Core
import Glibc
import NIOCore
import Testing

@testable import Gossip
@testable import Platform

@Suite struct BoundSocketTests {
    /// socket(2) on a machine whose kernel was started without IPv6.
    private func withoutIPv6(_ family: CInt, _ type: CInt) -> CInt {
        guard family == AF_INET6 else { return socket(family, type, 0) }
        errno = EAFNOSUPPORT
        return -1
    }

    @Test func `all addresses are those of IPv4 on a machine without IPv6`() throws {
        for kind in [BoundSocket.Kind.stream, .datagram] {
            let all = try SocketAddress(ipAddress: "::", port: 0)
            let socket = try BoundSocket(all, kind, open: withoutIPv6)
            defer { close(socket.descriptor) }
            let address = try #require(Address(boundTo: socket.descriptor))
            #expect(address.host == "0.0.0.0" && address.port != 0)
        }
    }

    @Test func `a single IPv6 address needs IPv6, and the error names the cause`() throws {
        let one = try SocketAddress(ipAddress: "::1", port: 0)
        let error = #expect(throws: IOError.self) {
            _ = try BoundSocket(one, open: withoutIPv6)
        }
        #expect(error?.errnoCode == EAFNOSUPPORT)
        #expect(BoundSocket.reason(EAFNOSUPPORT) == "this machine has no IPv6")
    }
}
