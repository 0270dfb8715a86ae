import ArgumentParser

/// `hokmd store`: moves a stopped cluster's data between its disks and PostgreSQL.
struct StoreMoveCommand: ParsableCommand {
    private static let steps = """
        Stop all nodes. Then run the command for the node that stopped last, with that node's \
        flags and store-url-file. Under sudo and without flags, it uses the package's \
        configuration. It compares the copy with the source, keeps the source, and is safe to \
        repeat.
        """

    static let configuration = CommandConfiguration(
        commandName: "store",
        abstract: "Moves a stopped cluster's rooms and results to PostgreSQL, or back.",
        discussion: steps,
        subcommands: [Import.self, Export.self])

    struct Import: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "import", abstract: "Copies this node's store.db to PostgreSQL.",
            usage: "hokmd store import [--config FILE] [flags]", discussion: steps)

        @OptionGroup var arguments: SettingsArguments

        func run() throws { print(try StoreMove(settings(arguments)).toDatabase()) }
    }

    struct Export: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "export",
            abstract: "Copies the data in PostgreSQL to this node's store.db.",
            usage: "hokmd store export [--config FILE] [flags]", discussion: steps)

        @OptionGroup var arguments: SettingsArguments

        func run() throws {
            var arguments = arguments
            try arguments.assumeService()
            let settings = try arguments.settingsInForce()
            // The node would start on PostgreSQL again, and put the exported file aside.
            if settings.site.storeURLFile != nil, try arguments.settings().site.storeURLFile == nil
            {
                throw Failure(
                    .badUsage,
                    "the cluster still has store-url-file; remove it while the nodes run, stop them, "
                        + "and run this with --store-url-file")
            }
            print(try StoreMove(settings).toFile())
        }
    }

    private static func settings(_ arguments: SettingsArguments) throws -> Settings {
        var arguments = arguments
        try arguments.assumeService()
        return try arguments.settingsInForce()
    }
}
