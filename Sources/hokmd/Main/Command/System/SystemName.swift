import Glibc

/// The machine's host name, and the default name of a node that follows from it.
struct SystemName {
    let full: String
    /// The host name without its domain.
    let host: String
    /// The node's name: the host name, or `localhost` if that has characters or a length that a
    /// node's name can't have.
    let node: String

    init(host full: String) {
        self.full = full
        host = String(full.prefix { $0 != "." })
        node = (try? NodeName(text: host))?.text ?? "localhost"
    }

    /// The names on this machine.
    static var current: SystemName {
        var buffer = [UInt8](repeating: 0, count: 256)
        guard gethostname(&buffer, buffer.count - 1) == 0 else { return SystemName(host: "") }
        return SystemName(host: String(decoding: buffer.prefix { $0 != 0 }, as: UTF8.self))
    }
}
