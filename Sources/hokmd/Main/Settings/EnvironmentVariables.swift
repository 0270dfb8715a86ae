import CKernel
// Without this import, the compiler attributes C types to the wrong module in other files of this
// target.
import Glibc

/// Finds environment variables that look like options of hokmd but are not. They cause a warning
/// and no error, because orchestrators set some themselves: Kubernetes sets `HOKMD_SERVICE_HOST`
/// for a service called hokmd.
enum EnvironmentVariables {
    /// The prefix of the variables with which the scaler marks the processes that it launches.
    private static let scalerPrefix = "HOKMD_INSTANCE"

    /// The names that begin with `HOKMD_` but that hokmd does not use, sorted.
    static func unknown(among names: [String] = names) -> [String] {
        let known = Set(
            (Settings.table + Settings.testTable).map(\.variable) + [Settings.testVariable])
        return names.filter {
            $0.hasPrefix("HOKMD_") && !known.contains($0) && !$0.hasPrefix(scalerPrefix)
        }.sorted()
    }

    /// An empty variable counts as unset, because compose files and unit files often can't leave it out.
    static func value(_ name: String) -> String? {
        getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
    }

    /// The names of this process's environment variables.
    static var names: [String] { assignments.map { String($0.prefix { $0 != "=" }) } }

    /// This process's environment, as `NAME=value`.
    static var assignments: [String] {
        guard var entry = hokmd_environment() else { return [] }
        var assignments: [String] = []
        while let text = entry.pointee {
            assignments.append(String(cString: text))
            entry += 1
        }
        return assignments
    }
}
