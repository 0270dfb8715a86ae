internal import Platform

/// Why the token file or the audit log's key can't be used.
package enum SecretFileError: Error, Equatable, CustomStringConvertible {
    case inaccessible(String, errno: CInt)
    /// Other users may read or write it.
    case exposed(String)
    case malformed(String, line: Int? = nil, reason: String)

    package var description: String {
        switch self {
        case .inaccessible(let file, let errno): "\(file): \(SystemError(number: errno))"
        case .exposed(let file):
            "\(file): others may read this secret; \(PrivateFile.remedy(for: file))"
        case .malformed(let file, let line?, let reason): "\(file):\(line): \(reason)"
        case .malformed(let file, nil, let reason): "\(file): \(reason)"
        }
    }
}
