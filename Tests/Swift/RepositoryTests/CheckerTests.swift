import Testing

/// Tests that each check of the repository finds a fault that was put there.
@Suite struct CheckerTests {
    private func file(_ text: String, path: String = "Sources/Game/Sample.swift") -> SourceFile {
        SourceFile(path: path, text: text)
    }

    @Test(arguments: [
        "print(1)", "let now = Date()", "try await Task.sleep(for: .seconds(1))", "usleep(5)",
        "let x = try! f()", "let x = y as! Int", "fatalError(\"no\")", "import Foundation",
        "package import Foundation", "// TODO: later", "/* FIXME */", "let x = y!", "f(a)!.b",
        "list[0]!", "let name: String!", "final class A: @unchecked Sendable {}",
        "nonisolated(unsafe) var x = 1", "\"\\(x!)\"", "(a, b.c) = (1, 2)", "let (a, b) = (1, 2)",
        "guard a else { return b = 1 }", "let a: Mutex<(@Sendable () -> Void)?>",
        "let a = Mutex<Work?>(nil)\ntypealias Work = () -> Void",
    ])
    func `each rule finds its sample`(text: String) {
        #expect(Tidy.findings(in: file("let before = 1\n\(text)\n")).map(\.line) == [2])
    }

    @Test(arguments: [
        "let (a, b) = split(1, 2)", "return a == b", "let a: (Int, Int) = (1, 2)", "blueprint(1)",
        "let x = a != b", "let x = !a",
        "guard !f() else { return }",
        "import FoundationEssentials", "\"print( try! x! TO\"", "// x! and try! and print(",
        "func `x! is print(`() {}", "let TODOS = 1", "\"\"\"\n a! b! print(\n \"\"\"",
        "#\"a \" print( \"#", "/* a! /* b! */ print( */", "\"a \\\" try! x\"",
        "// Only its own thread touches it.\nfinal class A: @unchecked Sendable {}",
        "nonisolated(unsafe) var x = 1  // written once, before threads start",
    ])
    func `no rule finds what only looks alike`(text: String) {
        #expect(Tidy.findings(in: file("let before = 1\n\(text)\n")).isEmpty)
    }

    @Test func `a rule holds only where it should`() {
        #expect(
            Tidy.findings(in: file("print(1)\n", path: "Sources/hokmd/Main/Command/A.swift"))
                .isEmpty)
        #expect(
            Tidy.findings(in: file("let x = y!\n", path: "Tests/Swift/GameTests/A.swift")).isEmpty)
        #expect(Tidy.findings(in: file("import Foundation\n", path: "Tests/A/A.swift")).count == 1)
    }

    @Test(arguments: [
        "func f() {", "init() {", "var value: Int {", "func f(\n    a: Int\n) -> Int {",
        "func f(a: Int)\n    -> Int\n{",
    ])
    func `a function may have as many lines as the limit and no more`(head: String) {
        func findings(head: String, lines: Int) -> [Finding] {
            let body = String(repeating: "    if a {\n    }\n", count: lines / 2)
            let text = "\(head)\n\(body)\(lines % 2 == 1 ? "    b()\n" : "")}\n"
            return Tidy.longFunctions(in: file(text))
        }
        #expect(findings(head: head, lines: 70).isEmpty)
        #expect(findings(head: head, lines: 71).map(\.line) == [1])
        #expect(findings(head: "struct A {", lines: 500).isEmpty)
    }

    private func layers() throws -> Layers {
        Layers(Manifest(try #require(Repository().text("Package.swift"))))
    }

    @Test(arguments: [
        ("Sources/Base/Core/Wire/A.swift", "import Game"),
        ("Sources/Game/Game/A.swift", "package import JSON"),
        ("Sources/Game/Game/A.swift", "internal import NIOCore"),
        ("Sources/Game/Game/A.swift", "import Glibc"),
        ("Sources/Base/JSON/A.swift", "import Synchronization"),
        ("Sources/Gossip/Cluster/A.swift", "@testable import Game"),
        ("Sources/Base/Text/A.swift", "import CSodium"),
        ("Sources/hokmd/Server/Rooms/A.swift", "import struct Gateway.Session"),
        ("Sources/hokmd/Balancer/Gateway/A.swift", "import Rooms"),
    ])
    func `a wall that is climbed is seen`(path: String, text: String) throws {
        #expect(try layers().findings(in: file("// c\n\(text)\n", path: path)).map(\.line) == [2])
    }

    @Test(arguments: [
        ("Sources/Game/Game/A.swift", "internal import CSodium"),
        ("Sources/Gossip/Cluster/A.swift", "package import NIOCore"),
        ("Sources/hokmd/Main/Command/A.swift", "import Gateway"),
        ("Sources/Base/Core/Wire/A.swift", "// import Game"),
        ("Sources/Base/Core/Wire/A.swift", "let x = \"import Game\""),
    ])
    func `what may be imported is`(path: String, text: String) throws {
        #expect(try layers().findings(in: file(text, path: path)).isEmpty)
    }

    @Test func `a forbidden dependency in the manifest is found`() {
        let manifest = Manifest(
            """
                targets: [
                    .module("Core", "Sources/Base/Core", exclude: ["JSON"]),
                .module("Gossip", "Sources/Base/Core/Gossip", ["Core"]),
                .module("Keys", "Sources/Gossip/Keys", ["Gossip"]),
                    .module(
                        "Game", "Sources/Game/Game", ["Core", "Keys", "NIOCore"],
                        exclude: ["PlayerProtocol"]),
                    .tests("GameTests", ["Game", "Gossip"]),
            """)
        #expect(manifest.targets.map(\.name) == ["Core", "Gossip", "Keys", "Game", "GameTests"])
        #expect(
            Layers(manifest).findingsInManifest.map(\.reason)
                == ["Gossip lies inside Core", "Game may not depend on Gossip"])
    }

    @Test(arguments: [Layers.chainMax, Layers.chainMax + 1])
    func `a chain of targets may be as long as the limit and no longer`(count: Int) {
        let lines = (1...count).map { ".module(\"T\($0)\", \"Sources/T\($0)\", [\"T\($0 - 1)\"])," }
        let layers = Layers(Manifest(lines.joined(separator: "\n")))
        #expect(layers.findingsInManifest.count == count - Layers.chainMax)
    }

    @Test func `an unused file is seen`() {
        let used = file("struct Used { let mine = 1 }", path: "Sources/A/Used.swift")
        let user = file("let x = Used()", path: "Sources/A/User.swift")
        let dead = file(
            "struct Dead { func mine() -> Used { Used() } }", path: "Sources/A/Dead.swift")
        let test = file("let y = x", path: "Tests/A/T.swift")
        let findings = DeadFiles.findings(in: [used, user, dead], users: [test])
        #expect(findings.map(\.path) == ["Sources/A/Dead.swift"])
    }
}
