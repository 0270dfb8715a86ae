import ClusterConfiguration
import Platform
import YAML

extension Settings {
    /// An option of earlier releases, which is ignored.
    private static let formerOption = "tls-own-records"

    /// Reads the settings from flags, variables and the configuration file. A flag takes precedence
    /// over a variable, a variable over the file, and the file over what a scaler passes on.
    ///
    /// `variable` returns the value of an environment variable, and `read` the content of a file. Options
    /// that need each other are checked only if the sources are `isWhole`. Those of the cluster are not whole on a
    /// node that has stored the cluster's configuration: they are checked together with that.
    init(
        flags arguments: [String], isWhole: Bool = true,
        variable: (String) -> String?,
        read: (String) throws(SettingsError) -> [UInt8]
    ) throws(SettingsError) {
        let arguments = arguments.filter { !$0.hasPrefix("--" + Self.formerOption) }
        let flags = try FlagParser(arguments, table: Self.table + Self.testTable)
        // Applies flags and variables twice. The first pass finds the file's name, and reports
        // errors on the command line before errors in the file. The second pass overrides the
        // file's values.
        self.init()
        try apply(variable)
        try apply(flags)
        let file = config?.text
        self.init()
        if let file {
            let bytes = try read(file)
            do {
                try apply(YAMLNode.parse(bytes.span, file: file))
            } catch {
                throw .file(error)
            }
        }
        let ofFile = self
        moveBesideMainNode(variable, read: read)
        inherit(variable, read: read)
        try apply(variable)
        keepAdminPort(of: ofFile)
        try apply(flags)
        if variable(CapacitySetting.launchVariable) == CapacitySetting.auto.text,
            capacity == CapacitySetting.auto.asNumber
        {
            capacity = .auto
        }
        if adminTokenFile != nil { isAdminLocked = false }
        if auditLog != nil { auditsAtScaler = false }
        try requireTest(variable)
        guard isWhole else { return }
        try checkLocation()
        let stored = stateDirectory.flatMap {
            FileStamp("\($0.text)/\(StoredConfiguration.fileName)")
        }
        if stored == nil { try checkClusterOptions() }
    }

    func checkClusterOptions() throws(SettingsError) {
        try checkDurability()
        try checkProxies()
        try checkSite()
    }

    private mutating func apply(_ flags: FlagParser) throws(SettingsError) {
        for (setting, values) in flags.given {
            do {
                try setting.apply(&self, values)
                places[setting.name] = .argument(setting.flag)
            } catch {
                throw .flag("\(setting.flag): \(error.reason)")
            }
        }
    }

    private mutating func apply(_ variable: (String) -> String?) throws(SettingsError) {
        for setting in Self.table + Self.testTable {
            // An empty variable counts as unset, because compose files and unit files often can't
            // leave it out.
            guard var text = variable(setting.variable), !text.isEmpty else { continue }
            // Removes the rest of a Windows line end, which comes from a file of variables.
            if text.last == "\r" { text.removeLast() }
            do {
                try setting.apply(&self, setting.values(in: text))
                places[setting.name] = .argument(setting.variable)
            } catch {
                throw .variable("\(setting.variable): \(error.reason)")
            }
        }
    }

    /// Applies the configuration file. An empty file is valid and changes nothing.
    private mutating func apply(_ root: YAMLNode?) throws(YAMLError) {
        guard let root, !root.isNull else { return }
        let known = Self.table.filter(\.inFile)
        let former = root[Self.formerOption] == nil ? [] : [Self.formerOption]
        for entry in try root.mapping(allowedKeys: known.map(\.name) + former) {
            guard let setting = known.first(where: { $0.name == entry.key }) else { continue }
            var values: [(text: String, mark: SourcePosition)] = []
            for node in try setting.nodes(of: entry.value) {
                values += setting.values(in: try node.string()).map { ($0, node.mark) }
            }
            do throws(InvalidValue) {
                try setting.apply(&self, values.map(\.text))
                places[setting.name] = .file(entry.keyMark)
            } catch {
                let mark = values.isEmpty ? entry.value.mark : values[error.index].mark
                throw YAMLError(at: mark, "\(setting.name): \(error.reason)")
            }
        }
    }
}

/// Resolves a conflict between the variables and the configuration file about the admin port.
///
/// `HOKMD_ADMIN` and `HOKMD_ADMIN_TOKEN_FILE` have two uses: a node takes the address of its own
/// admin port from them, and commands such as `hokmd status` the address of the node to ask. If an
/// operator exports them for the commands, a node that starts in the same shell would try to listen
/// on another node's port.
///
/// So for these two options the configuration file takes precedence over the variables, with two
/// exceptions. If the file contains only the default, the variables win.
/// They also win if `HOKMD_ADMIN` has port 0 or stands for all addresses: no command could use
/// that, so it is meant for the node.
extension Settings {
    /// Restores the file's values for the admin port after the variables were applied.
    fileprivate mutating func keepAdminPort(of file: Settings) {
        guard admin.port != 0, !admin.isWildcard else { return }
        if file.admin != Settings().admin, file.admin != admin {
            admin = file.admin
            unusedVariables.append("HOKMD_ADMIN")
        }
        if let ownFile = file.adminTokenFile, ownFile != adminTokenFile {
            adminTokenFile = ownFile
            unusedVariables.append("HOKMD_ADMIN_TOKEN_FILE")
        }
    }
}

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
