/// Which targets each target may import: the table in docs/architecture.md, in the same order.
enum Layers {
    struct Row: Sendable {
        let target: String
        /// The folder with its sources.
        let path: String
        /// The targets of this package that it may import.
        let mayImport: Set<String>
        /// Whether the target may do I/O, that is import NIO, the logger or the C library.
        let isShell: Bool

        init(_ target: String, _ path: String, _ mayImport: Set<String>, isShell: Bool = false) {
            self.target = target
            self.path = path
            self.mayImport = mayImport
            self.isShell = isShell
        }
    }

    static let rows = [
        // `Address` uses the C library to parse and print addresses.
        Row("Core", "Sources/Base/Core", ["CSodium", "Glibc"]),
        Row("SVG", "Sources/Base/SVG", []),
        Row("Text", "Sources/Base/Text", []),
        Row("JSON", "Sources/Base/JSON", ["Text"]),
        Row("YAML", "Sources/Base/YAML", ["CYAML", "Text"]),
        // Judges matches in tests, simulations and under load, so it shares no code with the game.
        Row("Referee", "Sources/hokmd/Load/Referee", ["JSON"]),
        Row("Game", "Sources/Game/Game", ["Core", "CSodium"]),
        // JSON, since each decision is recorded and can be repeated from its record.
        Row("Policy", "Sources/Policy/Policy", ["Core", "JSON", "SVG", "Text", "YAML"]),
        Row("EmbeddedFiles", "Sources/hokmd/EmbeddedFiles", []),
        Row("Platform", "Sources/Base/Platform", ["Core", "CKernel", "Text"], isShell: true),
        Row("Gossip", "Sources/Gossip/Gossip", ["Core", "CSodium", "Platform"], isShell: true),
        Row(
            "Sockets", "Sources/hokmd/Net/Sockets",
            ["Gossip", "Core", "CSodium", "COpenSSL", "CEpoll", "Platform"], isShell: true),
        Row(
            "HTTPClient", "Sources/hokmd/Net/HTTPClient", ["Core", "Platform", "Sockets"], isShell: true
        ),
        Row("Requests", "Sources/Game/Requests", ["Game", "Core"]),
        Row(
            "PlayerProtocol", "Sources/Game/PlayerProtocol",
            ["Game", "Requests", "JSON", "Core", "CSodium"]),
        Row(
            "Link", "Sources/hokmd/Net/Link",
            [
                "Game", "Requests", "PlayerProtocol", "Gossip", "Core", "CSodium", "Sockets",
                "Platform", "CLZ4",
            ],
            isShell: true),
        Row(
            "Store", "Sources/hokmd/Store/SQLite",
            ["Gossip", "Platform", "CSodium", "CSQLite"], isShell: true),
        Row(
            "Delivery", "Sources/hokmd/Store/Delivery",
            [
                "Core", "Game", "Gossip", "Link", "JSON", "Platform", "HTTPClient", "CSodium",
                "Sockets",
            ], isShell: true),
        Row(
            "ClusterStore", "Sources/hokmd/Store/Replication",
            ["Core", "Game", "Gossip", "Link", "Delivery"]),
        Row(
            "StoreFile", "Sources/hokmd/Store/StoreFile",
            ["Core", "Game", "Gossip", "Link", "Delivery", "Platform", "Store", "ClusterStore"],
            isShell: true),
        Row(
            "Import", "Sources/hokmd/Store/Import",
            ["Core", "Game", "Gossip", "Link", "Delivery", "Platform", "Store", "ClusterStore"],
            isShell: true),
        Row(
            "Postgres", "Sources/hokmd/Store/Postgres",
            [
                "Core", "Game", "Gossip", "JSON", "Link", "Delivery", "Platform", "Store",
                "ClusterStore", "StoreFile",
            ], isShell: true),
        Row(
            "Rooms", "Sources/hokmd/Server/Rooms",
            [
                "Core", "Game", "PlayerProtocol", "Gossip", "Link", "Sockets", "Platform", "JSON",
                "CSodium",
                "Delivery", "ClusterStore", "Requests",
            ],
            isShell: true),
        Row(
            "Gateway", "Sources/hokmd/Balancer/Gateway",
            [
                "Game", "PlayerProtocol", "Gossip", "Link", "Sockets", "Platform", "Core", "JSON",
                "CSodium", "COpenSSL",
                "EmbeddedFiles", "CZlib", "Text", "Requests",
            ],
            isShell: true),
        // Runs gossip and views on virtual time; nothing of the product imports it.
        Row(
            "Simulation", "Tools/simulate/Simulation",
            ["Gossip", "Core", "CSodium", "Synchronization"]),
        Row(
            "Scaler", "Sources/hokmd/Scaler/Scaler",
            [
                "Policy", "Gossip", "Link", "Sockets", "Platform", "JSON", "Core", "YAML",
                "EmbeddedFiles", "CSodium", "HTTPClient",
            ],
            isShell: true),
        // Simulates rooms, gateways, players and scalers with the state machines of the targets
        // above. The referee judges what the players receive.
        Row(
            "ClusterSimulation", "Tools/simulate/ClusterSimulation",
            [
                "Core",
                "Simulation", "Game", "PlayerProtocol", "Gossip", "Link", "Rooms", "Gateway",
                "Scaler", "Policy", "Referee", "JSON", "Delivery", "ClusterStore", "CSodium",
            ]),
        Row(
            "Admin", "Sources/hokmd/Admin/Admin",
            [
                "Game", "Policy", "Gossip", "PlayerProtocol", "Link", "Sockets", "Platform",
                "Rooms", "Gateway", "Scaler",
                "Core", "JSON", "Text", "EmbeddedFiles", "CSodium", "YAML", "Delivery",
            ], isShell: true),
        // Plays from outside: it uses the protocol as any client does, and imports nothing of the
        // nodes.
        Row(
            "Load", "Sources/hokmd/Load/Load",
            ["Core", "CSodium", "HTTPClient", "JSON", "Platform", "Referee", "SVG", "Sockets"],
            isShell: true),
        Row(
            "hokmd", "Sources/hokmd/Main",
            [
                "Core", "JSON", "YAML", "Game", "Policy", "Gossip", "PlayerProtocol", "Link",
                "Sockets", "Platform",
                "Rooms",
                "Gateway", "Scaler", "Admin", "CKernel", "Load", "Text", "Store", "Delivery",
                "ClusterStore", "StoreFile", "Import", "Postgres", "HTTPClient",
            ], isShell: true),
    ]

    /// Modules that only a shell may import, since they give access to I/O.
    private static let ioModules: Set<String> = [
        "Dispatch", "Glibc", "Logging", "Musl", "NIO", "NIOCore", "NIOPosix", "NIOHTTP1",
        "ServiceLifecycle",
        "Synchronization", "SystemPackage", "UnixSignals",
    ]

    static func findings(in file: SourceFile) -> [Finding] {
        // One target's folder may contain that of another.
        let enclosing = rows.filter { file.path.hasPrefix($0.path + "/") }
        guard let row = enclosing.max(by: { $0.path.count < $1.path.count }) else { return [] }
        return imports(of: file).compactMap { module, line in
            if rows.contains(where: { $0.target == module })
                || module.hasPrefix("C") && isOurs(module)
            {
                guard !row.mayImport.contains(module) else { return nil }
                return Finding(
                    path: file.path, line: line, reason: "\(row.target) may not import \(module)")
            }
            guard !row.isShell, ioModules.contains(module), !row.mayImport.contains(module) else {
                return nil
            }
            return Finding(
                path: file.path, line: line,
                reason: "\(row.target) decides and does no I/O, so it may not import \(module)")
        }
    }

    /// The modules that a file imports, each with its line.
    static func imports(of file: SourceFile) -> [(module: String, line: Int)] {
        file.code.enumerated().compactMap { index, line in
            let words = line.split(separator: " ")
            guard let place = words.firstIndex(of: "import"), place + 1 < words.count,
                words[..<place].allSatisfy({ $0.hasPrefix("@") || accessLevels.contains($0) })
            else { return nil }
            let kinds: Set<Substring> = [
                "struct", "class", "enum", "protocol", "func", "var", "let",
            ]
            let named = words[(place + 1)...].first { !kinds.contains($0) } ?? ""
            return (String(named.prefix { $0 != "." }), index + 1)
        }
    }

    /// Checks the dependencies in `Package.swift` against the table above.
    static func findings(inManifest manifest: Manifest) -> [Finding] {
        manifest.targets.flatMap { target -> [Finding] in
            guard let row = rows.first(where: { $0.target == target.name }) else { return [] }
            return target.names.filter { name in
                name != row.target && !row.mayImport.contains(name)
                    && (rows.contains { $0.target == name } || isOurs(name))
            }.map {
                Finding(
                    path: "Package.swift", line: target.line,
                    reason: "\(row.target) may not depend on \($0)")
            }
        }
    }

    private static let accessLevels: Set<Substring> = ["public", "package", "internal", "private"]

    private static func isOurs(_ module: String) -> Bool {
        [
            "CSodium", "CLZ4", "COpenSSL", "CYAML", "CKernel",
            "CZlib", "CEpoll", "CSQLite",
        ].contains(module)
    }
}
