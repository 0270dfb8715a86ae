/// Finds the paths of a configuration that the package's service can't use, although its user could.
struct ServiceSandbox {
    /// The unit's properties, with the operator's overrides; none if systemd does not answer.
    private let properties: [String: String]

    init(
        shown: String? = try? Program.output([
            "systemctl", "show", PackageService.unit,
            "--property=ProtectSystem,ProtectHome,PrivateTmp,ReadWritePaths,StateDirectory,BindPaths",
            "--property=LimitNOFILE,LimitMEMLOCK",
        ])
    ) {
        let pairs = (shown ?? "").split(separator: "\n").map {
            $0.split(separator: "=", maxSplits: 1)
        }
        properties = Dictionary(pairs.filter { $0.count == 2 }.map { ("\($0[0])", "\($0[1])") }) {
            $1
        }
    }

    static func advice(toWrite folder: String) -> String {
        "run sudo systemctl edit hokmd, and add ReadWritePaths=\(folder) below [Service]"
    }

    /// Nil if systemd names no number.
    func limit(_ name: String) -> Int? { properties[name].flatMap { Int($0) } }

    func findings(for settings: Settings) -> [CheckFinding] {
        Settings.table.compactMap { setting in
            guard setting.isPath, let path = setting.texts(settings).first,
                path.hasPrefix("/")
            else { return nil }
            if let hidden = hiddenFolders.first(where: { Self.contains($0, path) }) {
                return CheckFinding(
                    setting.name, .error,
                    "\(path): the service can't see \(hidden); use /etc/hokmd or \(PackageService.stateFolder)"
                )
            }
            guard setting.sets(\.stateDirectory) || setting.sets(\.auditLog),
                properties["ProtectSystem"] == "strict",
                !writableFolders.contains(where: { Self.contains($0, path) })
            else { return nil }
            let folder =
                setting.isFolder
                ? path : String(path[..<(path.lastIndex(of: "/") ?? path.endIndex)])
            return CheckFinding(
                setting.name, .error,
                "\(path): read-only for the service; \(Self.advice(toWrite: folder))")
        }
    }

    private var hiddenFolders: [String] {
        (properties["ProtectHome"] == "yes" ? ["/home", "/root"] : [])
            + (properties["PrivateTmp"] == "yes" ? ["/tmp", "/var/tmp"] : [])
    }

    private var writableFolders: [String] {
        func words(_ name: String) -> [Substring] { (properties[name] ?? "").split(separator: " ") }
        // A path may begin with a sign, and a bind mount is SOURCE:TARGET:OPTIONS.
        let named = (words("ReadWritePaths") + words("BindPaths")).flatMap {
            $0.split(separator: ":")
        }
        return named.map { String($0.drop { "-+".contains($0) }) }
            + words("StateDirectory").map { "/var/lib/\($0)" }
    }

    private static func contains(_ folder: String, _ path: String) -> Bool {
        OwnedFile.absolute(path).split(separator: "/").starts(
            with: OwnedFile.absolute(folder).split(separator: "/"))
    }
}
