import ArgumentParser
import Core
import Gateway
import Glibc
import NodeAdmin
import Platform

/// `hokmd config pull`: writes the cluster's values into this machine's files.
///
/// The paths come from the operator's own file, and never from the node: root must not write where the service's
/// user wants it to.
struct PullCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pull", abstract: "Brings this machine's files up to date.",
        discussion: "Each file that it replaces stays beside the new one, with the ending .old.")

    @Option(
        help: ArgumentHelp(
            "The node's configuration file; also HOKMD_CONFIG. By default that of the package.",
            valueName: "FILE"))
    var config: String?

    @Option(
        help: ArgumentHelp("The policy file, if a flag of the node names it.", valueName: "FILE"))
    var policy: String?

    @OptionGroup var options: OperatorOptions

    func run() throws {
        let isService = !options.selectsNode && config == nil && PackageService.isInstalled
        let path =
            config ?? EnvironmentVariables.value("HOKMD_CONFIG")
            ?? (isService ? PackageService.configuration : nil)
        let file = try path.map { path throws(Failure) in
            try ConfigurationFile(path, isWhole: false)
        }
        let client =
            if let file, config != nil, !options.selectsNode {
                AdminClient.owner(of: file.settings)
            } else {
                try options.client(isAction: true)
            }
        let export: ConfigurationExport = try client.send(
            PullConfiguration(), by: options.operatorName
        ).decoded()
        if let file, export.file != OwnedFile.absolute(file.path) {
            let used = TerminalStyle.clean(export.file ?? "no file")
            throw Failure(
                .badUsage, "the node that has answered uses \(used), and not \(file.path)")
        }
        var writer = PulledFiles(file, policy: policy)
        try writer.write(export)
        for path in writer.written { print("wrote \(path)") }
        // This makes the node read the files. It would otherwise miss an edit that restores a former value at once.
        if !writer.written.isEmpty {
            _ = try client.send(PullConfiguration(), by: options.operatorName)
        }
        var left = writer.unwritten
        if !export.flags.isEmpty {
            left.append("start the node without \(export.flags.joined(separator: ", "))")
        }
        if !export.unavailable.isEmpty {
            Failure.printError(
                "left out, because this node does not get their secrets: \(export.unavailable.joined(separator: ", "))"
            )
        }
        guard left.isEmpty else {
            throw Failure(.failed, TerminalStyle.clean(left.joined(separator: "; ")))
        }
        print("this machine's files agree with version \(export.version)")
    }
}

/// Writes a `ConfigurationExport`. The configuration file comes last, so that it never names a missing file.
private struct PulledFiles {
    private let file: ConfigurationFile?
    private let policy: String?
    private(set) var written: [String] = []
    /// What the operator must do about the rest.
    private(set) var unwritten: [String] = []

    init(_ file: ConfigurationFile?, policy: String?) {
        self.file = file
        self.policy = policy ?? file?.settings.policy?.text
    }

    mutating func write(_ export: ConfigurationExport) throws(Failure) {
        if let text = export.policy {
            if let policy {
                try replace(policy, by: Array(text.utf8), isSecret: false)
            } else {
                unwritten.append("the policy differs: name its file with --policy or --config")
            }
        }
        guard !export.options.isEmpty else { return }
        guard let file else {
            let names = export.options.map(\.name).joined(separator: ", ")
            return unwritten.append(
                "the options \(names) differ: name the node's file with --config")
        }
        var options: [String: String] = [:]
        var hasSecret = false
        for option in export.options {
            guard let row = Settings.shared.first(where: { $0.row.name == option.name })?.row else {
                continue
            }
            if let bytes = option.content.flatMap(Base64URL.decode), let kind = OptionFile.of(row) {
                options[row.name] = try write(bytes, of: kind, beside: file)
            } else if !row.isPath || option.value == nil {
                options[row.name] = option.value ?? row.defaultText ?? ""
                // A URL may contain a password.
                hasSecret = hasSecret || row.isURL && option.value != nil
            }
        }
        let new = try file.setting(options)
        if new.text != file.text {
            try replace(file.path, by: Array(new.text.utf8), isSecret: hasSecret)
        }
    }

    /// Returns the option's path: the one that it has, or a new one in the folder `shared`.
    private mutating func write(
        _ bytes: [UInt8], of kind: OptionFile, beside file: ConfigurationFile
    )
        throws(Failure) -> String
    {
        var path = file.settings.text(of: kind.row)
        if path.isEmpty {
            let folder = OwnedFile.absolute(Folder.containing(file.path)) + "/shared"
            try owned(folder, isSecret: false, isFolder: true).makeFolder()
            path = "\(folder)/\(kind.row.name)"
        }
        guard kind.row.isFolder else {
            try replace(path, by: bytes, isSecret: kind.isSecret)
            return path
        }
        try owned(path, isSecret: false, isFolder: true).makeFolder()
        let files = BrandFiles(PackedFiles(bytes).files, folder: path).contents
        for (name, content) in files.sorted(by: { $0.key < $1.key }) {
            try replace("\(path)/\(name)", by: content, isSecret: false)
        }
        for name in (try? Folder.names(in: path)) ?? []
        where BrandFiles.mayUse(name) && files[name] == nil {
            try failing(as: .failed, about: path) { _ = try FormerFile.putAside("\(path)/\(name)") }
        }
        return path
    }

    /// Keeps the file's owner and mode, and a symbolic link to it.
    private mutating func replace(_ path: String, by bytes: [UInt8], isSecret: Bool) throws(Failure)
    {
        let target = OwnedFile.absolute(path)
        var new = owned(target, isSecret: isSecret, isFolder: false)
        var status = stat()
        if stat(target, &status) == 0 {
            let former = try failing(as: .failed, about: path) {
                try File.read(target, bytesMax: status.st_size)
            }
            guard former != bytes else { return }
            try OwnedFile(path: target + ".old", status).write(former)
            let isPrivate = PrivateFile.isPrivate(
                mode: status.st_mode, owner: status.st_uid, group: status.st_gid)
            if isPrivate || !isSecret { new = OwnedFile(path: target, status) }
        }
        try new.write(bytes)
        written.append(path)
    }

    /// The package's service may read its files, but not change them.
    private func owned(_ path: String, isSecret: Bool, isFolder: Bool) -> OwnedFile {
        let isPackage = file?.path == PackageService.configuration
        let owner = OwnedFile(private: isPackage ? PackageService.stateFolder + "/" : path)
        let mode: mode_t = !isSecret ? 0o755 : isPackage ? 0o750 : 0o700
        return OwnedFile(
            path: path, user: isPackage ? 0 : owner.user, group: owner.group,
            mode: isFolder ? mode : mode & 0o666)
    }
}
