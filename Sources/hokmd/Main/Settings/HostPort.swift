import Core
import URLs
import YAML

/// An address to listen on or connect to: a host name or IP address, and a port.
struct HostPort: SettingValue, Equatable {
    static let placeholder = "HOST:PORT"

    /// A host name, an IPv4 address, or an IPv6 address without its brackets.
    let host: String
    /// 0 selects a free port.
    let port: Int

    init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    /// Parses `example.org:80`, `127.0.0.1:0` or `[::1]:8080`.
    init(text: String) throws(InvalidValue) {
        if let url = URLParts(text) {
            let address = url.authority + (url.port == nil ? ":PORT" : "")
            throw InvalidValue(
                "\(quoted(text)) is a URL where HOST:PORT is expected, as in \(quoted(address))")
        }
        guard let colon = text.lastIndex(of: ":") else {
            throw InvalidValue(text, expected: "HOST:PORT")
        }
        let digits = text[colon...].dropFirst()
        guard digits.count <= 5, digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }),
            let port = Int(digits), port <= 65_535
        else { throw InvalidValue(text, expected: "HOST:PORT, with a port from 0 to 65535,") }
        var host = text[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]") {
            host = host.dropFirst().dropLast()
            guard host.contains(":"), host.utf8.allSatisfy(Self.isAddressByte) else {
                throw InvalidValue(text, expected: "[IPV6]:PORT")
            }
        } else {
            guard !host.contains(":") else {
                throw InvalidValue("\(text) needs brackets around its IPv6 address, as in [::1]:80")
            }
            guard (1...253).contains(host.utf8.count), host.utf8.allSatisfy(Self.isNameByte) else {
                throw InvalidValue(text, expected: "HOST:PORT")
            }
        }
        self.init(host: String(host), port: port)
    }

    /// Whether the host stands for all addresses of this machine.
    var isWildcard: Bool { host == "0.0.0.0" || host == "::" }

    var isLoopback: Bool { host == "localhost" || Address(host: host, port: 0)?.isLoopback == true }

    /// How a process on this machine reaches a listener on this address. One on `::` also accepts IPv4.
    var local: HostPort { isWildcard ? HostPort(host: "127.0.0.1", port: port) : self }

    func with(port: Int) -> HostPort { HostPort(host: host, port: port) }

    var text: String { URLParts.authority(host: host, port: port) }

    static func isNameByte(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"),
            UInt8(ascii: "_"):
            true
        default: false
        }
    }

    /// Whether the byte can be part of an IPv6 address with a zone (RFC 4007, section 11).
    private static func isAddressByte(_ byte: UInt8) -> Bool {
        isNameByte(byte) || byte == UInt8(ascii: ":") || byte == UInt8(ascii: "%")
    }
}

/// The address of another node. Port 0 is not allowed, because it can't be connected to.
struct PeerAddress: SettingValue, Equatable {
    static let placeholder = HostPort.placeholder
    let address: HostPort

    init(text: String) throws(InvalidValue) {
        address = try HostPort(text: text)
        guard address.port > 0 else {
            throw InvalidValue(text, expected: "HOST:PORT, with a port from 1 to 65535,")
        }
    }

    var text: String { address.text }
}
