internal import ArgumentParser
internal import Core
internal import Glibc
internal import Gossip
internal import JSON
internal import Keys
internal import NodeAdmin
internal import Platform
internal import StoreRuntime
internal import Text

/// `hokmd backup`: writes all that a lost machine needs to one file, while its node runs.
struct BackupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "Saves this machine's node, with the cluster's orders and results, in one file.",
        discussion: """
            The file has the configuration, the keys, the certificates, the audit log and the \
            history, so keep it secret. It has no running games. An earlier backup of the same \
            name is replaced only when the new one is complete. `hokmd verify` checks it.
            """)

    @Argument(
        help: "The file to write, a folder for a dated file, or - for standard output.",
        completion: .file())
    var file: String

    @Option(
        help: ArgumentHelp(
            "The node's configuration; by default HOKMD_CONFIG, or that of the package.",
            valueName: "FILE"))
    var config: String?

    /// The store serves again within seconds after the loss of a replica.
    private static let attemptsMax = 5

    func run() throws {
        let place = try BackupTarget.Place(file)
        let named = config ?? EnvironmentVariables.value("HOKMD_CONFIG")
        let isService =
            PackageService.isInstalled && [nil, PackageService.configuration].contains(named)
        if isService { _ = try PackageService.open(alternative: "") }
        let path = isService ? PackageService.configuration : named
        var arguments = SettingsArguments()
        arguments.flags = path.map { ["--config", $0] } ?? []
        let settings = try arguments.settings()

        let client = AdminClient.owner(of: settings)
        let status: StatusReport = try client.ask(GetStatus())
        let start = SystemClock.seconds
        let manifest = try manifest(status, client, settings, isService: isService, at: start)
        let target = try failing(as: .failed, about: file) {
            try BackupTarget(place, for: manifest)
        }
        defer { target.close() }
        var backup = BackupFile.Writer(target)
        let summary: String
        do {
            try backup.write(.manifest, manifest.encodedJSON)
            var files = NodeFiles(settings, isService: isService)
            try files.write(to: &backup)
            let hasStore = status.storage != nil || settings.storeFolder != nil
            let count = hasStore ? try writeRows(from: client, to: &backup) : 0
            let size = Quantities.bytes(try backup.finish())
            summary = "\(manifest.node) of \(manifest.cluster), \(count) orders and events, \(size)"
        } catch let error as SystemError { throw Failure(.failed, "\(file): \(error)") }
        if let folder = manifest.stateFolder { record(start, in: folder) }
        switch place {
        case .stream: Failure.printError("wrote \(summary)")
        case .file: print("wrote \(file): \(summary)")
        case .folder: print("wrote \(target.path ?? file): \(summary)")
        }
    }

    /// The backup is good even if the node's own disk is full.
    private func record(_ time: Int64, in folder: String) {
        do {
            try OwnedFile(private: StoredState(folder: folder).backupPath)
                .write(Array("\(time)".utf8))
        } catch { Failure.printError("hokmd status will not show this backup: \(error.reason)") }
    }

    private func manifest(
        _ status: StatusReport, _ client: AdminClient, _ settings: Settings, isService: Bool,
        at seconds: Int64
    ) throws(Failure) -> BackupFile.Manifest {
        guard settings.config != nil || settings.stateDirectory != nil,
            status.ownName == settings.nodeName
        else {
            throw Failure(
                .badUsage,
                "name the configuration of \(status.ownName), which runs at \(client.address.text), with --config"
            )
        }
        let members = try client.ask(GetMembers()).members
        let others = members.filter { $0.node != status.ownName && !LaunchedNode.isName($0.node) }
        return BackupFile.Manifest(
            release: status.version,
            time: RFC3339.text(milliseconds: seconds * 1_000, omitsZeroFraction: true),
            cluster: status.cluster, node: status.ownName, members: others.compactMap(\.gossip),
            configuration: settings.config?.text, stateFolder: settings.stateDirectory?.text,
            isService: isService, address: members.first { $0.node == status.ownName }?.gossip,
            keyFile: settings.keyFile?.text
                ?? settings.stateDirectory.map { Keyring.developmentFile(in: $0.text) })
    }

    /// - Returns: the number of rows.
    private func writeRows(from client: AdminClient, to backup: inout BackupFile.Writer) throws
        -> Int
    {
        var count = 0
        var cursor = ""
        var progress = ProgressLine()
        while true {
            let page = try page(after: cursor, from: client)
            guard let next = page.cursor else { return count }
            guard let rows = Base64URL.decode(page.rows) else {
                throw Failure(.failed, "the node's answer is invalid")
            }
            try backup.write(.rows, rows)
            count = count + page.count
            cursor = next
            progress.show("saved \(count) of \(max(count, page.total)) orders and events")
        }
    }

    private func page(after cursor: String, from client: AdminClient) throws(Failure) -> BackupPage
    {
        for _ in 1..<Self.attemptsMax {
            if let page: BackupPage = try? client.ask(GetBackupPage { $0.cursor = cursor }) {
                return page
            }
            Program.pause(.seconds(1))
        }
        do { return try client.ask(GetBackupPage { $0.cursor = cursor }) } catch {
            throw Failure(
                error.code, "the results can't be read: \(error.reason); see hokmd status")
        }
    }
}

/// Shows the progress of a long command on standard error, a line each second.
struct ProgressLine {
    private var dueAt = ContinuousClock.now + .seconds(1)

    mutating func show(_ text: @autoclosure () -> String) {
        guard dueAt <= .now else { return }
        dueAt = .now + .seconds(1)
        Failure.printError(text())
    }
}
