import YAML

/// An error in the configuration, as one line for the user.
enum SettingsError: Error, Equatable, CustomStringConvertible {
    /// A flag is unknown, lacks its value or has an invalid one.
    case flag(String)
    /// A `HOKMD_…` variable has an invalid value.
    case variable(String)
    /// The file can't be read.
    case unreadable(file: String, reason: String)
    /// The file contains an error.
    case file(YAMLError)

    var description: String {
        switch self {
        case .flag(let reason), .variable(let reason): reason
        case .unreadable(let file, let reason): "\(file): \(reason)"
        case .file(let error): error.description
        }
    }
}
