/// What the targets of the program may import. `Package.swift` says what each depends on; these rules keep
/// that from growing back together (docs/architecture.md, "The source").
struct Layers {
    /// The longest chain of targets that import each other. A change at its start rebuilds all of them.
    static let chainMax = 8

    /// These decide and do no I/O.
    static let pure: Set<String> = [
        "Core", "SVG", "Text", "URLs", "JSON", "YAML", "Game", "PlayerProtocol", "Keys",
        "Policy", "Backtest", "Referee", "EmbeddedFiles", "StoreReplication", "Simulation",
        "ClusterSimulation", "MemoryStore", "ClusterModel", "ClusterConfiguration",
    ]

    /// What a target must not reach, not even through others.
    static let walls: [String: Set<String>] = [
        "Game": ["JSON", "Platform", "Gossip"],
        "PlayerProtocol": ["Platform", "Gossip"],
        "Policy": ["Platform", "Gossip", "Game"],
        "Gossip": ["Game", "Sockets"],
        "Sockets": ["Gossip", "Game"],
        "Link": ["Game"],
        "Calls": ["Game"],
        "StoreMessages": ["Gossip", "Sockets"],
        "StoreReplication": ["StoreSQLite", "StorePostgres", "Gossip", "Sockets"],
        "StoreRuntime": ["Game"],
        "Scaler": ["Game", "StoreMessages"],
        "Rooms": ["Gateway", "StoreReplication"],
        "Gateway": ["Rooms", "StoreMessages"],
        "Admin": ["Rooms", "Scaler"],
        // These judge the game from outside, so they share no code with it.
        "Referee": ["Game", "Core"],
        "Load": ["Game", "Gossip"],
    ]

    private static let ioModules: Set<String> = [
        "Dispatch", "Glibc", "Logging", "Musl", "NIO", "NIOCore", "NIOPosix", "NIOHTTP1",
        "Platform", "ServiceLifecycle", "Synchronization", "SystemPackage", "UnixSignals",
    ]
    /// `Address` uses the C library to parse and print addresses, and simulations run on all cores.
    private static let exceptions = ["Core": "Glibc", "Simulation": "Synchronization"]

    private let targets: [String: Manifest.Target]
    /// For each target, all targets of this package that it depends on, also through others.
    private var reached: [String: Set<String>] = [:]
    private var chains: [String: Int] = [:]

    /// The manifest lists a target after all that it depends on.
    init(_ manifest: Manifest) {
        targets = Dictionary(manifest.targets.map { ($0.name, $0) }) { first, _ in first }
        for target in manifest.targets {
            let used = target.names.dropFirst().filter { reached[$0] != nil }
            reached[target.name] = used.reduce(Set(used)) { $0.union(reached[$1] ?? []) }
            let isC =
                target.name.hasPrefix("C") && target.name.dropFirst().first?.isUppercase == true
            chains[target.name] = (used.compactMap { chains[$0] }.max() ?? 0) + (isC ? 0 : 1)
        }
    }

    func target(of path: String) -> Manifest.Target? {
        targets.values.first { $0.path.map { path.hasPrefix($0 + "/") } == true }
    }

    var findingsInManifest: [Finding] {
        targets.values.sorted { $0.line < $1.line }.flatMap { target in
            var reasons = (Self.walls[target.name] ?? []).intersection(reached[target.name] ?? [])
                .sorted().map { "\(target.name) may not depend on \($0)" }
            guard let path = target.path, path.hasPrefix("Sources/") else { return [Finding]() }
            if let chain = chains[target.name], chain > Self.chainMax {
                reasons.append("\(target.name) ends a chain of \(chain) targets")
            }
            if let outer = self.target(of: path) {
                reasons.append("\(target.name) lies inside \(outer.name)")
            }
            return reasons.map { Finding(path: "Package.swift", line: target.line, reason: $0) }
        }
    }

    /// The compiler finds every module that happens to be built, so it can't check this.
    func findings(in file: SourceFile) -> [Finding] {
        guard let name = target(of: file.path)?.name else { return [] }
        return Self.imports(of: file).compactMap { module, line in
            if targets[module] != nil, reached[name]?.contains(module) != true {
                return Finding(
                    path: file.path, line: line, reason: "\(name) does not depend on \(module)")
            }
            guard Self.pure.contains(name), Self.ioModules.contains(module),
                Self.exceptions[name] != module
            else { return nil }
            return Finding(
                path: file.path, line: line,
                reason: "\(name) decides and does no I/O, so it may not import \(module)")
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

    private static let accessLevels: Set<Substring> = ["public", "package", "internal", "private"]
}
