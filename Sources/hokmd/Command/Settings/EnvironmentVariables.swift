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

    /// The names of this process's environment variables.
    static var names: [String] {
        guard var entry = hokmd_environment() else { return [] }
        var names: [String] = []
        while let text = entry.pointee {
            names.append(String(String(cString: text).prefix { $0 != "=" }))
            entry += 1
        }
        return names
    }
}
