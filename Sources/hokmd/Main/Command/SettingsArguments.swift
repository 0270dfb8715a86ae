import ArgumentParser
import Glibc

/// The flags of a node, for the commands that accept them.
struct SettingsArguments: ParsableArguments {
    @Argument(parsing: .captureForPassthrough, help: .hidden)
    var flags: [String] = []

    var asksForHelp: Bool { flags.contains("--help") || flags.contains("-h") }

    /// Without flags and variables, an operator means the package's service. The process then becomes its user.
    ///
    /// - Returns: whether the flags are those of that service.
    @discardableResult
    mutating func assumeService() throws(Failure) -> Bool {
        let hasVariables = EnvironmentVariables.names.contains { $0.hasPrefix("HOKMD_") }
        if flags.isEmpty, !hasVariables, PackageService.isOperator {
            flags = ["--config", PackageService.configuration]
        }
        let isService = PackageService.isInstalled && flags.contains(PackageService.configuration)
        if isService { try PackageService.assumeUser() }
        return isService
    }

    /// Reads the settings from flags, variables and the configuration file. Throws a `Failure`, or
    /// a request for the help text.
    func settings() throws -> Settings {
        if asksForHelp { throw CleanExit.helpRequest(Hokmd.self) }
        do {
            return try read()
        } catch {
            throw Failure(error)
        }
    }

    /// Reads the settings again for a reload.
    func read() throws(SettingsError) -> Settings {
        try Settings(
            flags: flags, variable: { name in getenv(name).map { String(cString: $0) } },
            read: TextFile.read)
    }
}
