import ArgumentParser
import ClusterConfiguration
import Core
import Glibc
import Gossip
import Monitoring
import NodeAdmin
import Platform
import StoreMessages
import StoreSQLite
import Text

/// `hokmd restore`: makes a fresh machine the node of a backup.
struct RestoreCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Restores a node from a backup on this machine, and rejoins its cluster.",
        discussion: """
            Writes the files to their original paths, and starts the package's service. It founds \
            a cluster only with --found, or if the backup is that of a single node. Such a cluster \
            changes nothing outside until you say that the original is gone, so you can try a backup on a spare machine.
            """)

    @Argument(
        help: ArgumentHelp(
            "A file that hokmd backup wrote, or - for standard input.", valueName: "file"),
        completion: .file())
    var backupFile: String?

    @Flag(help: "Create the cluster again, because all its machines are lost.")
    var found = false

    @Option(
        help: ArgumentHelp(
            "The gossip address of a running node, if those in the backup have changed.",
            valueName: "HOST:PORT"))
    var join: String?

    @Flag(help: "Discard the current cluster, games and results of the package's node.")
    var force = false

    @Flag(
        help:
            "Let the new cluster send webhooks, change the DNS, and start and end machines. Without a file, it applies to the running cluster."
    )
    var originalIsGone = false

    @OptionGroup var operatorOptions: OperatorOptions

    private var file: String { backupFile ?? "" }

    func validate() throws {
        if backupFile == nil, !originalIsGone || found || force || join != nil {
            throw ValidationError("Missing expected argument '<file>'")
        }
        if found, join != nil { throw ValidationError("--found and --join exclude each other") }
    }

    func run() throws {
        guard backupFile != nil else { return try operatorOptions.perform(ConfirmOriginal()) }
        let source = OwnedFile.absolute(file)
        let backup = try CheckedBackup(file)
        let manifest = backup.manifest
        let present =
            manifest.isService
            ? try PackageService.open(alternative: "install the package first") : nil
        let saved = try savedConfiguration(of: backup)
        let seeds = join.map { [$0] } ?? manifest.members
        let isFounding = found || seeds.isEmpty
        try requireSuitable(backup, isFounding: isFounding)
        let formerNodes = try FormerNodes(of: backup, seed: join, local: present?.settings)
        try formerNodes.requireAbsent(isFounding: isFounding)
        let options = options(manifest, seeds: isFounding ? [] : seeds, saved: saved?.settings)
        let new = try saved?.setting(options)
        let isOriginal = isFounding && (originalIsGone || askWhetherOriginalIsGone(manifest))

        if let present {
            if !force { try present.requireNothingToLose(orResults: true) }
            try PackageService.stop()
        }
        try clear(manifest, except: source)
        try backup.restore(isFounding: isFounding)
        try note(isOriginal ? .confirmed : .unconfirmed, in: manifest.stateFolder)
        if let folder = manifest.stateFolder {
            try OriginalAddresses(in: folder).save(of: manifest)
        }
        // Until this step, a start of the node would join and found nothing.
        if let new { try backup.configuration?.item.restore(Array(new.text.utf8)) }
        if isFounding { try list(backup.openOrders, of: manifest, saved?.settings) }
        if isFounding, manifest.stateFolder != nil {
            print(
                "Entries of pools may have been used since \(manifest.time). They now need a token whose iat "
                    + "is a minute later than the restore; see docs/site.md#collect-the-stakes.")
        }
        if isOriginal, !manifest.members.isEmpty {
            print("If the machines have new addresses, correct dns.addresses in the policy.")
        }
        if isFounding, !isOriginal {
            print(
                "This cluster is a copy, and changes nothing outside. If the original is gone for good, run: "
                    + "hokmd restore --original-is-gone")
        }

        if present != nil { try Program.run(["systemctl", "daemon-reload"]) }
        guard !formerNodes.refuseKey else { throw needsInvitation(manifest, new) }
        guard let new, present != nil else {
            let flags =
                new.map { ["--config", $0.path] }
                ?? options.sorted { $0.key < $1.key }.filter { !$0.value.isEmpty }.flatMap {
                    ["--\($0)", $1]
                }
            return print(
                "restored \(manifest.node); start it with: hokmd \(flags.joined(separator: " "))")
        }
        try Program.run(["systemctl", "--quiet", "enable", PackageService.unit])
        try PackageService.start(with: [])
        try PackageService.waitUntilReady(
            new.settings, "the node is restored",
            advice: advice(new.settings, isFounding: isFounding))
        PackageService.waitUntilCaughtUp(new.settings)
        print(
            "\(manifest.node) has \(isFounding ? "founded" : "rejoined") \(manifest.cluster), from the backup of \(manifest.time)"
        )
    }

    private func requireSuitable(_ backup: CheckedBackup, isFounding: Bool) throws(Failure) {
        let manifest = backup.manifest
        if isFounding, backup.rowCount > 0, manifest.stateFolder == nil {
            throw Failure(
                .failed,
                "\(manifest.node) has no state-dir, so it can't found a cluster with the results in "
                    + "\(file); use the backup of a node that has one")
        }
        // The node would bring a trial's keys and options to the original.
        guard isFounding || !backup.isOfCopy else {
            throw Failure(
                .failed,
                "\(file) is the backup of a copy, which can only found a cluster; use a backup of the "
                    + "original, or add this machine with hokmd invite")
        }
    }

    private func askWhetherOriginalIsGone(_ manifest: BackupFile.Manifest) -> Bool {
        guard file != "-", isatty(STDIN_FILENO) == 1 else { return false }
        print(
            "Is the original \(manifest.cluster) gone for good? This cluster then takes over its site, its DNS "
                + "name and its rented machines. [y/N] ", terminator: "")
        fflush(nil)
        return ["y", "yes"].contains(readLine()?.lowercased() ?? "")
    }

    private func note(_ restoration: RestoreNote, in folder: String?) throws(Failure) {
        guard let folder else { return }
        let path = "\(folder)/\(StoredConfiguration.fileName)"
        let bytes = try? File.read(path, bytesMax: StoredConfiguration.bytesMax)
        // The node refuses to start with the file of a later release.
        guard bytes.map(StoredConfiguration.isNewer) != true else { return }
        var stored = bytes.flatMap(StoredConfiguration.init) ?? StoredConfiguration()
        stored.note(restoration)
        try OwnedFile(private: path).write(stored.bytes)
    }

    /// An invitation brings the cluster's present key, and the node keeps its name and its other files.
    private func needsInvitation(_ manifest: BackupFile.Manifest, _ file: ConfigurationFile?)
        -> Failure
    {
        var flags = "--mode \((file?.settings ?? Settings()).mode.text) --force"
        if !manifest.isService { flags += " --config \(file?.path ?? "FILE")" }
        return Failure(
            .unavailable,
            "\(manifest.node) is restored, but its cluster no longer accepts the key in this backup. "
                + "Run hokmd invite on a machine of the cluster. Then run the printed line here, "
                + "and add these words to it: \(flags)")
    }

    /// What to do about a node that has not become ready.
    private func advice(_ settings: Settings, isFounding: Bool) -> String {
        let status = AdminClient.status(of: settings)
        guard isFounding || status?.view != nil else {
            return "if all machines of the cluster are lost, run this again with --found --force"
        }
        let kinds = [AlarmKind.noQuorum, .resultsWaiting].map(\.rawValue)
        let alarms = status?.alarms ?? []
        return (alarms.first { kinds.contains($0.name) } ?? alarms.first)?.text
            ?? "see journalctl -u hokmd"
    }

    private func savedConfiguration(of backup: CheckedBackup) throws(Failure) -> ConfigurationFile?
    {
        guard let (item, bytes) = backup.configuration else { return nil }
        do {
            return try ConfigurationFile(
                item.path, text: String(decoding: TextDecoder.decode(bytes), as: UTF8.self),
                isWhole: false)
        } catch {
            throw Failure(
                .failed,
                "this release can't use the configuration in \(file): \(error); install hokmd \(backup.manifest.release)"
            )
        }
    }

    /// The node keeps its name under another host name. With `join`, it can't found a cluster.
    private func options(_ manifest: BackupFile.Manifest, seeds: [String], saved: Settings?)
        -> [String: String]
    {
        // With `--join`, a former address may lead to the original of a copy.
        let dropped = seeds + manifest.members
        let configured =
            seeds.isEmpty ? [] : (saved?.join ?? []).map(\.text).filter { !dropped.contains($0) }
        var options = [
            "join": (seeds + configured).joined(separator: ","), "bootstrap-expect": "0",
        ]
        if saved?.name == nil, manifest.node != SystemName.current.node {
            options["name"] = manifest.node
        }
        return options
    }

    /// The service has run since the package was installed, so its files go into a folder of their own.
    private func clear(_ manifest: BackupFile.Manifest, except source: String) throws(Failure) {
        guard let folder = manifest.stateFolder, access(StateFile.lock.path(in: folder), F_OK) == 0
        else { return }
        guard manifest.isService else {
            throw Failure(
                .failed, "a node has run in \(folder); stop it, and move that folder away")
        }
        let prefix = FormerCopies.restorePrefix
        let former = "\(folder)/\(prefix).\(SystemClock.milliseconds)"
        try failing(as: .failed, about: folder) {
            try Folder.make(former)
            for name in try Folder.names(in: folder)
            where !name.hasPrefix(prefix) && OwnedFile.absolute("\(folder)/\(name)") != source {
                try SystemError.check(rename("\(folder)/\(name)", "\(former)/\(name)"))
            }
        }
        // The node deletes the databases in that folder at an erasure.
        var owned = OwnedFile(private: former)
        owned.mode = 0o700
        try owned.adopt()
    }

    private func list(
        _ orders: [SiteEntry], of manifest: BackupFile.Manifest, _ settings: Settings?
    ) throws(Failure) {
        guard !orders.isEmpty, let folder = manifest.stateFolder else { return }
        func lines(_ cell: (String) -> String) -> String {
            orders.map { "\(cell($0.key))\t\(RFC3339.text(seconds: $0.time))\n" }.joined()
        }
        let path = "\(folder)/open-matches.tsv"
        try OwnedFile(private: path).write(Array(lines(Self.spreadsheetText).utf8))
        print(
            "These matches were open at \(manifest.time), and may have ended since. First restore "
                + "all other backups, which may have their results. Then let the site settle each "
                + "match whose result it still lacks, also those that began after this backup. "
                + "The list is also in \(path).")
        if settings?.site.storeURLFile != nil {
            print(
                "But settle none if the cluster goes on with its PostgreSQL, because each then gets its result."
            )
        }
        print(lines { $0 }, terminator: "")
    }

    /// Puts an apostrophe before an ID that a spreadsheet would read as a formula, a time, a date or
    /// another number. No ID has an apostrophe of its own.
    static func spreadsheetText(_ id: String) -> String {
        // A spreadsheet shows a longer number with an exponent.
        let isPlainNumber = UInt(id).map { "\($0)" == id && $0 < 100_000_000_000 } ?? false
        let isNumeric =
            id.contains(where: \.isNumber) && id.allSatisfy { "0123456789.:-eE".contains($0) }
        let isFormula = id.first.map { "=+-@".contains($0) } ?? false
        return isFormula || isNumeric && !isPlainNumber ? "'" + id : id
    }
}
