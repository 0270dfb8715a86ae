import ArgumentParser

/// `hokmd run`: runs the node until it is told to stop.
struct RunCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run", abstract: "Runs the node. This is the default command.",
        shouldDisplay: false)

    @OptionGroup var arguments: SettingsArguments

    func run() async throws {
        let predecessor = Predecessor.fromEnvironment()
        do {
            let settings = try arguments.settings()
            try await Daemon(settings: settings, reload: arguments.read, predecessor: predecessor)
                .run()
        } catch {
            predecessor?.report(error)
            throw error
        }
    }
}
