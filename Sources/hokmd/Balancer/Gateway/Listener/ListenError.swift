internal import Glibc
package import NIOCore
internal import Platform

/// The reason why a port cannot be opened. The description is one line for the operator.
public enum ListenError: Error, Equatable, CustomStringConvertible {
    case taken(address: String)
    case notPermitted(address: String)
    case unknownHost(String)
    case failed(address: String, errno: Int32)

    /// - Parameter code: the `errno` of the failed call.
    package init(_ code: Int32, _ address: SocketAddress) {
        let host = address.ipAddress ?? "?"
        let port = address.port ?? 0
        let name = host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
        self =
            switch code {
            case EADDRINUSE: .taken(address: name)
            case EACCES, EPERM: .notPermitted(address: name)
            default: .failed(address: name, errno: code)
            }
    }

    public var description: String {
        switch self {
        case .taken(let address): "cannot listen on \(address): the port is taken"
        case .notPermitted(let address): "cannot listen on \(address): not permitted"
        case .unknownHost(let host): "cannot listen on \(host): no such host"
        case .failed(let address, let errno):
            "cannot listen on \(address): \(BoundSocket.reason(errno))"
        }
    }
}
