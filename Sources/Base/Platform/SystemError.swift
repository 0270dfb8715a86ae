internal import Glibc
internal import SystemPackage

/// The error of a failed system call.
package struct SystemError: Error, Equatable, CustomStringConvertible {
    /// The value of `errno`.
    package let number: CInt

    package init(number: CInt) { self.number = number }

    /// The error of this thread's last failed call.
    package static var last: SystemError { SystemError(number: errno) }

    /// The system's own text, such as `No such file or directory`.
    package var text: String { Errno(rawValue: number).description }

    /// The text with its first letter in lower case, to follow a colon.
    package var description: String { text.prefix(1).lowercased() + text.dropFirst() }

    /// Throws `last` if the result of a call of the C library is negative.
    package static func check(_ result: CInt) throws(SystemError) {
        guard result >= 0 else { throw .last }
    }

    /// Runs calls of swift-system, which throw only `Errno` but don't declare it.
    static func catching<Result>(_ calls: () throws -> Result) throws(SystemError) -> Result {
        do { return try calls() } catch {
            throw SystemError(number: (error as? Errno)?.rawValue ?? EIO)
        }
    }
}
