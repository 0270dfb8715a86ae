import Glibc

/// The address of a Unix socket: a path, or an abstract name after `@`.
struct UnixAddress {
    private var address = sockaddr_un()
    private let length: socklen_t

    /// Returns nil if the text is empty or too long.
    init?(_ text: String) {
        var name = Array(text.utf8)
        guard (1..<MemoryLayout.size(ofValue: address.sun_path)).contains(name.count) else {
            return nil
        }
        if name[0] == UInt8(ascii: "@") { name[0] = 0 }
        // The length of a path includes the terminating zero byte, but the length of an abstract name does not
        // (unix(7)).
        length = socklen_t(MemoryLayout<sa_family_t>.size + name.count + (name[0] == 0 ? 0 : 1))
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: name) }
    }

    func use<Result>(_ call: (UnsafePointer<sockaddr>, socklen_t) -> Result) -> Result {
        withUnsafePointer(to: address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { call($0, length) }
        }
    }
}
