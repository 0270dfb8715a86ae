import ArgumentParser

/// The flags of a node, for the commands that accept them.
struct SettingsArguments: ParsableArguments {
    @Argument(parsing: .captureForPassthrough, help: .hidden)
    var flags: [String] = []

    func validate() throws {
        if flags.contains("--help") || flags.contains("-h") { throw CleanExit.helpRequest() }
    }

    /// Without flags and a node's variables, an operator means the package's configuration. Under sudo, the
    /// process then becomes the user of its service.
    ///
    /// - Returns: whether the flags belong to that service.
    @discardableResult
    mutating func assumeService() throws(Failure) -> Bool {
        // `HOKMD_ADMIN` and its token file also select the node for commands such as `hokmd status`.
        let hasVariables = EnvironmentVariables.names.contains {
            $0.hasPrefix("HOKMD_") && !$0.hasPrefix("HOKMD_ADMIN")
        }
        if flags.isEmpty, !hasVariables, PackageService.hasConfiguration {
            flags = ["--config", PackageService.configuration]
        }
        let isService = PackageService.isInstalled && flags.contains(PackageService.configuration)
        if isService { try PackageService.assumeUser() }
        return isService
    }

    /// Reads the settings from flags, variables and the configuration file.
    func settings() throws(Failure) -> Settings {
        do {
            return try read()
        } catch {
            throw Failure(error)
        }
    }

    /// Reads the settings again for a reload.
    func read() throws(SettingsError) -> Settings {
        try Settings(flags: flags, variable: EnvironmentVariables.value, read: TextFile.read)
    }
}
