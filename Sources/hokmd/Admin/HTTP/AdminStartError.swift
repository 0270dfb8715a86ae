/// Why the admin port does not start. Its description is one line for people.
package enum AdminStartError: Error, Equatable, CustomStringConvertible {
    /// The address is not loopback, and the token or the TLS certificate that this requires is
    /// missing.
    case unprotected(address: String, lacks: [String])
    case token(TokenFile.FileError)

    package var description: String {
        switch self {
        case .unprotected(let address, let lacks):
            "the admin port may not listen on \(address) without \(lacks.joined(separator: " and ")); use 127.0.0.1"
        case .token(let error): error.description
        }
    }
}
