import Glibc
import TestSupport
import Testing

@testable import hokmd

/// Checks that apply to every file of the repository. The message of a failed check says what to
/// do.
@Suite struct RepositoryTests {
    private let repository = Repository()

    @Test func `files hold no call, note or length that has no place here`() {
        let files = repository.sources(below: "Sources", "Tests", "Tools")
        #expect(files.count > 50, "the repository was not found at \(repository.root)")
        let findings = files.flatMap(Tidy.findings)
        #expect(findings.isEmpty, "\(findings.map(\.description).joined(separator: "\n"))")
    }

    @Test func `scripts, pages and headers are short`() {
        let endings = [".js", ".css", ".html", ".py", ".sh", ".c", ".h"]
        let long = ["Sources", "Tests", "Tools", "packaging"].flatMap(repository.paths)
            .filter { path in endings.contains { path.hasSuffix($0) } }
            .filter { path in
                (repository.text(path) ?? "").utf8.count { $0 == 0x0A } > Tidy.scriptLinesMax
            }
        #expect(long.isEmpty, "above \(Tidy.scriptLinesMax) lines: \(long)")
    }

    @Test func `targets import only what stands above them`() throws {
        let files = repository.sources(below: "Sources", "Tools")
        let manifest = Manifest(try #require(repository.text("Package.swift")))
        let names = Set(manifest.targets.map(\.name))
        #expect(Layers.pure.union(Layers.walls.flatMap { $1.union([$0]) }).isSubset(of: names))
        let layers = Layers(manifest)
        let findings = layers.findingsInManifest + files.flatMap(layers.findings)
        #expect(findings.isEmpty, "\(findings.map(\.description).joined(separator: "\n"))")
    }

    @Test func `every folder of sources is built and every folder of tests is run`()
        throws
    {
        let manifest = Manifest(try #require(repository.text("Package.swift")))
        let layers = Layers(manifest)
        for path in repository.paths(below: "Sources") where path.hasSuffix(".swift") {
            #expect(layers.target(of: path) != nil, "\(path) belongs to no target")
        }
        for path in repository.paths(below: "Tests") where path.hasSuffix(".swift") {
            let folder = path.split(separator: "/")[2]
            #expect(manifest.targets.contains { $0.name == folder }, "\(path) belongs to no target")
        }
    }

    @Test(.tier(.check))
    func `each source file declares something that another file uses`() {
        let findings = DeadFiles.findings(
            in: repository.sources(
                below: "Sources", "Tools/simulate/Simulation", "Tools/simulate/ClusterSimulation"),
            users: repository.sources(
                below: "Tests", "Tools/bench", "Tools/fuzz", "Tools/simulate/Command"))
        #expect(findings.isEmpty, "\(findings.map(\.description).joined(separator: "\n"))")
    }

    @Test func `the install script has every library that the manifest needs`() throws {
        let script = try #require(repository.text("packaging/install-build-dependencies"))
        let manifest = Manifest(try #require(repository.text("Package.swift")))
        let libraries = manifest.targets.flatMap(\.names).filter {
            $0.hasPrefix("lib") && $0.hasSuffix("-dev")
        }
        #expect(!libraries.isEmpty)
        for library in libraries {
            #expect(script.contains(" \(library)"), "\(library) is not installed")
        }
    }

    @Test(arguments: ["README.md", "CONTRIBUTING.md", "CHANGELOG.md", "SECURITY.md"])
    func `links in what people read lead somewhere`(path: String) throws {
        let text = try #require(repository.text(path))
        for part in text.split(separator: "](").dropFirst() {
            let link = String(part.prefix { $0 != ")" && $0 != "#" })
            guard !link.isEmpty, !link.contains("://") else { continue }
            #expect(repository.text(link) != nil, "\(path) links to \(link), which is not there")
        }
    }

    @Test(arguments: [
        ("config/hokmd.yaml", Settings.defaultFile), ("docs/configuration.md", Settings.reference),
        ("docs/man/hokmd.yaml.5", Settings.manual), ("config/hokmd.schema.json", Settings.schema),
    ])
    func `the written configuration is the one in the code`(path: String, expected: String) {
        if getenv("UPDATE") != nil { #expect(repository.write(expected, to: path)) }
        #expect(
            repository.text(path) == expected,
            "run: make test FILTER=RepositoryTests UPDATE=1")
    }
}
