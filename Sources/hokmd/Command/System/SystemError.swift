import Glibc

/// The error number of a system call, with its description.
struct SystemError: CustomStringConvertible {
    let number: CInt

    static var last: SystemError { SystemError(number: errno) }

    /// Begins in lower case, to follow a colon.
    var description: String {
        let text = strerror(number).map { String(cString: $0) } ?? "error \(number)"
        return text.prefix(1).lowercased() + text.dropFirst()
    }
}
