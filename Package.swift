// swift-tools-version: 6.2
import PackageDescription

// MARK: How targets are built

/// With `HOKMD_FUZZ` set, everything is built for libFuzzer: see Tools/fuzz/run.
let isFuzzing = Context.environment["HOKMD_FUZZ"] != nil
/// One flag must name all sanitizers, because the compiler uses only the last `-sanitize`.
let fuzzingFlag =
    "-sanitize=fuzzer" + (Context.environment["HOKMD_FUZZ"] == "address" ? ",address" : "")

/// Warnings are errors only where `CI` is set, so that a newer compiler can still build a release.
///
/// `MemberImportVisibility` must stay off. Every C module that includes a header of the C library
/// has its own copy of `timespec` and the like, and the compiler assigns the type to the module in
/// which it finds it first. So a file would compile or not by the other files of its batch.
let commonSettings: [SwiftSetting] =
    [
        .enableExperimentalFeature("Lifetimes"),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
        .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    ] + (Context.environment["CI"] == nil ? [] : [.treatAllWarnings(as: .error)])
    + (isFuzzing ? [.unsafeFlags([fuzzingFlag])] : [])

/// The package that each module of a dependency comes from.
let packageOfModule: [String: String] = [
    "ArgumentParser": "swift-argument-parser",
    "DequeModule": "swift-collections",
    "HeapModule": "swift-collections",
    "Histogram": "hdrhistogram-swift",
    "Logging": "swift-log",
    "NIOCore": "swift-nio",
    "NIOEmbedded": "swift-nio",
    "NIOHTTP1": "swift-nio",
    "NIOPosix": "swift-nio",
    "NIOWebSocket": "swift-nio",
    "ServiceLifecycle": "swift-service-lifecycle",
    "SystemPackage": "swift-system",
    "UnixSignals": "swift-service-lifecycle",
]

/// What a target needs for sockets and the log.
let io = ["NIOCore", "NIOPosix", "Logging"]

func dependency(_ module: String) -> Target.Dependency {
    packageOfModule[module].map { .product(name: module, package: $0) } ?? .target(name: module)
}

@MainActor
extension Target {
    static func system(_ name: String, pkgConfig: String, apt: String) -> Target {
        systemLibrary(
            name: name, path: "Sources/Base/\(name)", pkgConfig: pkgConfig,
            providers: [.apt([apt])])
    }

    static func module(
        _ name: String, _ path: String, _ uses: [String] = [], exclude: [String] = []
    ) -> Target {
        target(
            name: name, dependencies: uses.map(dependency), path: path, exclude: exclude,
            swiftSettings: commonSettings)
    }

    static func program(
        _ name: String, _ path: String, _ uses: [String], exclude: [String] = []
    ) -> Target {
        executableTarget(
            name: name, dependencies: uses.map(dependency), path: path, exclude: exclude,
            swiftSettings: commonSettings)
    }

    static func tests(_ name: String, _ uses: [String]) -> Target {
        testTarget(
            name: name, dependencies: (uses + ["FaultInjection", "TestSupport"]).map(dependency),
            path: "Tests/Swift/\(name)",
            swiftSettings: commonSettings)
    }
}

// MARK: The program

/// A target imports only targets above it. docs/architecture.md describes each.
let sources: [Target] = [
    .system("CSodium", pkgConfig: "libsodium", apt: "libsodium-dev"),
    .system("CCurl", pkgConfig: "libcurl", apt: "libcurl4-openssl-dev"),
    .system("CLZ4", pkgConfig: "liblz4", apt: "liblz4-dev"),
    .system("COpenSSL", pkgConfig: "openssl", apt: "libssl-dev"),
    .system("CSQLite", pkgConfig: "sqlite3", apt: "libsqlite3-dev"),
    .system("CYAML", pkgConfig: "yaml-0.1", apt: "libyaml-dev"),
    .system("CZlib", pkgConfig: "zlib", apt: "zlib1g-dev"),
    .target(name: "CEpoll", path: "Sources/Base/CEpoll"),
    .target(name: "CKernel", path: "Sources/Base/CKernel"),

    .module("Core", "Sources/Base/Core", ["CSodium"]),
    .module("SVG", "Sources/Base/SVG"),
    .module("Text", "Sources/Base/Text"),
    .module("URLs", "Sources/Base/URLs", ["CCurl"]),
    .module("JSON", "Sources/Base/JSON", ["Text"]),
    .module("YAML", "Sources/Base/YAML", ["CYAML", "Core", "Text"]),
    .module(
        "Platform", "Sources/Base/Platform", ["CKernel", "Core", "Text", "SystemPackage"] + io),

    .module("Game", "Sources/Game/Game", ["CSodium", "Core"]),
    .module("PlayerProtocol", "Sources/Game/PlayerProtocol", ["CSodium", "Game", "JSON"]),

    .module("Keys", "Sources/Gossip/Keys", ["CSodium", "Core"]),
    .module("ClusterModel", "Sources/Gossip/Model", ["CLZ4", "Core"]),
    .module(
        "Gossip", "Sources/Gossip/Cluster",
        ["CKernel", "CSodium", "ClusterModel", "Keys", "Platform"] + io),

    .module("ClusterConfiguration", "Sources/Gossip/Configuration", ["ClusterModel"]),

    .module("Policy", "Sources/Policy/Policy", ["Core", "JSON", "YAML"]),
    .module("Backtest", "Sources/Policy/Backtest", ["Policy", "SVG"]),

    .plugin(
        name: "EmbedFiles", capability: .buildTool(), path: "Tools/embed",
        exclude: ["write-literals"]),
    .target(
        name: "EmbeddedFiles", path: "Sources/hokmd/EmbeddedFiles", swiftSettings: commonSettings,
        plugins: ["EmbedFiles"]),

    .module(
        "Sockets", "Sources/hokmd/Net/Sockets",
        ["CEpoll", "COpenSSL", "Keys", "Platform", "HeapModule"] + io),
    .module(
        "HTTPClient", "Sources/hokmd/Net/HTTPClient",
        ["CCurl", "Sockets", "URLs", "DequeModule"] + io),
    .module("Link", "Sources/hokmd/Net/Link", ["Gossip", "JSON", "Sockets"] + io),

    .module("Calls", "Sources/hokmd/Admin/Calls", ["Link", "YAML"] + io),
    .module("Monitoring", "Sources/hokmd/Admin/Monitoring", ["CKernel", "Link"] + io),

    .module(
        "StoreMessages", "Sources/hokmd/Store/Messages",
        ["CSodium", "ClusterModel", "JSON", "Keys", "Platform"]),
    .module(
        "StoreReplication", "Sources/hokmd/Store/Replication", ["StoreMessages", "DequeModule"]),
    .module("StoreSQLite", "Sources/hokmd/Store/SQLite", ["CSQLite", "StoreMessages"]),
    .module("StorePostgres", "Sources/hokmd/Store/Postgres", ["StoreMessages"]),
    .module(
        "StoreRuntime", "Sources/hokmd/Store/Runtime",
        ["Calls", "HTTPClient", "Monitoring", "StorePostgres", "StoreReplication", "StoreSQLite"]
            + io),

    .module("RoomMessages", "Sources/hokmd/Server/Messages", ["Link", "PlayerProtocol"]),
    .module(
        "Rooms", "Sources/hokmd/Server/Rooms",
        ["RoomMessages", "StoreMessages", "DequeModule", "HeapModule"] + io),

    .module(
        "Gateway", "Sources/hokmd/Balancer/Gateway",
        ["CZlib", "EmbeddedFiles", "RoomMessages", "DequeModule", "NIOHTTP1"] + io),

    .module(
        "Provisioners", "Sources/hokmd/Scaler/Provisioners",
        ["CSodium", "Gossip", "HTTPClient", "Policy"] + io),
    .module(
        "Scaler", "Sources/hokmd/Scaler/Controller",
        ["Backtest", "CZlib", "Calls", "EmbeddedFiles", "Monitoring", "Provisioners"] + io),

    .module(
        "AdminRoutes", "Sources/hokmd/Admin/Routes", ["Calls", "PlayerProtocol", "URLs"]),
    .module(
        "Admin", "Sources/hokmd/Admin/Port",
        ["AdminRoutes", "CKernel", "Gateway", "Monitoring"] + io),
    .module(
        "NodeAdmin", "Sources/hokmd/Admin/Node",
        ["AdminRoutes", "Gateway", "Rooms", "Scaler", "StoreRuntime", "DequeModule"] + io),

    .module("Referee", "Sources/hokmd/Load/Referee", ["JSON"]),
    .module(
        "Load", "Sources/hokmd/Load/Generator",
        ["CSodium", "Referee", "SVG", "Sockets", "Histogram"] + io),

    .program(
        "hokmd", "Sources/hokmd/Main",
        [
            "Admin", "CKernel", "ClusterConfiguration", "Load", "NodeAdmin", "ArgumentParser",
            "ServiceLifecycle", "UnixSignals",
        ]),
]

// MARK: Tools, which are not in the Debian package

var tools: [Target] = [
    .systemLibrary(name: "CMalloc", path: "Tools/System/CMalloc"),
    .target(name: "CAllocations", path: "Tools/System/CAllocations"),

    .module("FaultInjection", "Tools/simulate/FaultInjection"),
    .module("MemoryStore", "Tools/simulate/MemoryStore", ["StoreMessages"]),
    .module(
        "Simulation", "Tools/simulate/Simulation",
        ["ClusterConfiguration", "FaultInjection", "Gossip"]),
    .module(
        "ClusterSimulation", "Tools/simulate/ClusterSimulation",
        ["Gateway", "MemoryStore", "Referee", "Rooms", "Scaler", "Simulation", "StoreReplication"]),
    .program(
        "hokmd-simulate", "Tools/simulate/Command",
        ["CAllocations", "CMalloc", "ClusterSimulation", "ArgumentParser"]),

    .module("Mocks", "Tools/mocks", ["CSodium", "HTTPClient", "Load", "NIOHTTP1"] + io),
    .program(
        "hokmd-bench", "Tools/bench",
        ["CMalloc", "Gateway", "Load", "Mocks", "Backtest", "ArgumentParser", "NIOWebSocket"],
        exclude: ["cluster", "crowd", "peers", "strong"]),

    .module(
        "FuzzTargets", "Tools/fuzz/Targets",
        ["Gateway", "Rooms", "Scaler", "Simulation", "StoreReplication", "StoreSQLite"]),
]

// Flags of the Makefile's release builds, explained in docs/decisions/building.md. Other
// packages get the libraries without them.
if Context.environment["HOKMD_RELEASE"] != nil {
    let inlined = [
        "Core", "JSON", "Game", "PlayerProtocol", "Gossip", "Sockets", "Link", "Rooms", "Gateway",
        "Referee", "Platform", "Keys", "RoomMessages", "ClusterModel",
    ]
    for target in sources where inlined.contains(target.name) {
        target.swiftSettings?.append(.unsafeFlags(["-cross-module-optimization"]))
    }
    // The path of the generated source contains the name of the checkout's folder. In debug
    // information it would make the build differ from folder to folder.
    for target in sources where target.name == "EmbeddedFiles" {
        target.swiftSettings?.append(.unsafeFlags(["-Xfrontend", "-gnone"]))
    }
    for target in tools where ["Simulation", "ClusterSimulation"].contains(target.name) {
        target.swiftSettings?.append(.unsafeFlags(["-enforce-exclusivity=unchecked"]))
    }
}

if isFuzzing {
    let driver = Target.program("hokmd-fuzz", "Tools/fuzz/Driver", ["FuzzTargets"])
    driver.swiftSettings?.append(.unsafeFlags(["-parse-as-library"]))
    driver.linkerSettings = [.unsafeFlags([fuzzingFlag])]
    tools.append(driver)
}

// MARK: Tests

/// The tests of `make test` and of a plain `swift test`. They need no simulator and no benchmark.
var tests: [Target] = [
    .module("TestSupport", "Tests/Swift/TestSupport"),
    .module(
        "EndToEndSupport", "Tests/Swift/EndToEndSupport",
        ["FaultInjection", "Load", "TestSupport", "NIOHTTP1", "NIOWebSocket"]),
    .module("TimeLiterals", "Tests/Swift/TimeLiterals", ["StoreMessages"]),
    .tests("PlatformTests", ["Platform"]),
    .tests("CoreTests", ["Core"]),
    .tests("JSONTests", ["Core", "JSON"]),
    .tests("TextTests", ["Core", "Text"]),
    .tests("YAMLTests", ["Core", "YAML"]),
    .tests("GameTests", ["PlayerProtocol"]),
    .tests("PlayerProtocolTests", ["PlayerProtocol"]),
    .tests("PolicyTests", ["Backtest"]),
    .tests("GossipTests", ["Gossip"]),
    .tests("ClusterConfigurationTests", ["ClusterConfiguration"]),
    .tests("LinkTests", ["RoomMessages", "NIOEmbedded"]),
    .tests("StoreReplicationTests", ["MemoryStore", "StoreReplication", "TimeLiterals"]),
    .tests(
        "StoreBackendTests",
        ["MemoryStore", "StorePostgres", "StoreReplication", "StoreSQLite", "TimeLiterals"]),
    .tests("StoreRuntimeTests", ["Mocks", "StoreRuntime"]),
    .tests(
        "RoomsTests", ["MemoryStore", "Rooms", "StoreReplication", "StoreSQLite", "TimeLiterals"]),
    .tests("GatewayTests", ["Gateway", "NIOEmbedded"]),
    .tests("ScalerTests", ["Scaler", "NIOHTTP1"]),
    .tests("AdminTests", ["Admin", "hokmd", "NIOEmbedded"]),
    .tests("RefereeTests", ["Core", "Referee", "PlayerProtocol"]),
    .tests("LoadTests", ["Load"]),
    .tests("hokmdTests", ["hokmd"]),
    .tests("FaultInjectionTests", ["Core"]),
    .tests("RepositoryTests", ["hokmd"]),
    .tests("SmokeTests", ["EndToEndSupport", "hokmd"]),
]

// The further tests of the later tiers; see Tests/Swift/TestSupport/Tier.swift.
if Context.environment["TEST_TIER", default: "test"] != "test" {
    tests += [
        .tests("SimulationTests", ["CAllocations", "Simulation"]),
        .tests("ClusterSimulationTests", ["ClusterSimulation"]),
        .tests("FuzzTests", ["FuzzTargets"]),
        .tests("EndToEnd", ["EndToEndSupport", "hokmd", "hokmd-bench"]),
    ]
}

// With a `FILTER`, make names the only test targets that it needs; see Tests/targets.
if let wanted = Context.environment["TEST_TARGETS"]?.split(separator: " ") {
    tests.removeAll { $0.type == .test && !wanted.contains($0.name[...]) }
}

// SwiftPM builds a target again only when a direct dependency changes. But its code also depends on
// the layout of the types of indirect ones, and would corrupt memory. So all become direct.
var modulesBelow: [String: Set<String>] = [:]
for target in sources + tools + tests where target.swiftSettings != nil {
    var direct: Set<String> = []
    for case .targetItem(let name, _) in target.dependencies where modulesBelow[name] != nil {
        direct.insert(name)
    }
    let indirect = Set(direct.flatMap { modulesBelow[$0] ?? [] }).subtracting(direct)
    target.dependencies += indirect.sorted().map(dependency)
    modulesBelow[target.name] = direct.union(indirect)
}

// Flags that shorten debug builds; docs/decisions/building.md explains them. They stand here, so
// that `make` and a plain `swift build` share their objects. The libraries get none.
let libraries = modulesBelow["PlayerProtocol", default: []].union(["PlayerProtocol"])
let quickCompiling = ["-driver-batch-size-limit", "200", "-Xfrontend", "-disable-llvm-verify"]
for target in sources + tools + tests
where target.swiftSettings != nil && !libraries.contains(target.name) {
    target.swiftSettings?.append(.unsafeFlags(quickCompiling, .when(configuration: .debug)))
    if target.type == .regular { continue }
    let quickLinking = LinkerSetting.unsafeFlags(["-use-ld=lld"], .when(configuration: .debug))
    target.linkerSettings = (target.linkerSettings ?? []) + [quickLinking]
}

let package = Package(
    name: "hokmd",
    // Libraries for other packages; Examples/Bot uses both.
    products: [
        .library(name: "Game", targets: ["Game"]),
        .library(name: "PlayerProtocol", targets: ["PlayerProtocol"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
        .package(url: "https://github.com/apple/swift-system", from: "1.8.1"),
        .package(url: "https://github.com/HdrHistogram/hdrhistogram-swift", from: "0.2.0"),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
    ],
    targets: sources + tools + tests,
    swiftLanguageModes: [.v6]
)
