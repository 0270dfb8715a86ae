internal import Glibc

/// The error of a failed system call.
struct SystemFailure: Error, Equatable, CustomStringConvertible {
    let number: CInt

    init(_ number: CInt) { self.number = number }

    static var last: SystemFailure { SystemFailure(errno) }

    /// In lower case, so that it can follow a colon.
    var description: String {
        let text = strerror(number).map { String(cString: $0) } ?? "error \(number)"
        return text.prefix(1).lowercased() + text.dropFirst()
    }
}
