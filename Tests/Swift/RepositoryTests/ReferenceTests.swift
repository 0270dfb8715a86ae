import JSON
import Testing

/// Checks that names lead to exactly one place in the source.
@Suite struct ReferenceTests {
    private let repository = Repository()

    /// The page names a function as in "`Room.swift`, `commit`".
    @Test(arguments: [
        ("docs/architecture.md", 20), ("Sources/README.md", 30), ("CONTRIBUTING.md", 10),
    ])
    func `the files and functions that a page names exist`(page: String, count: Int) throws {
        let files = repository.sources(below: "Sources", "Tests", "Tools")
        let text = try #require(repository.text(page))
        let references = text.matches(of: /`([\w\/+]+\.swift)`(?:,\s+`(\w+)`)?/)
        #expect(references.count > count)
        for reference in references {
            let (whole, path, function) = reference.output
            let exists = files.contains { file in
                "/\(file.path)".hasSuffix("/\(path)")
                    && function.map { file.holds("func \($0)(") } ?? true
            }
            #expect(exists, "\(page) names \(whole)")
        }
    }

    @Test func `the map of the source has every target, and its folders exist`() throws {
        let text = try #require(repository.text("Sources/README.md"))
        let folders = text.matches(of: /`(Sources\/[\w\/]+)`/).map { String($0.output.1) }
        for folder in folders {
            #expect(!repository.paths(below: folder).isEmpty, "the map names \(folder)")
        }
        let manifest = Manifest(try #require(repository.text("Package.swift")))
        for target in manifest.targets {
            guard let path = target.path, path.hasPrefix("Sources/"),
                !repository.sources(below: path).isEmpty
            else { continue }
            #expect(folders.contains(path), "the map lacks \(path)")
        }
    }

    @Test func `each mutation for the simulator matches one place`() throws {
        let text = try #require(repository.text("Tools/simulate/mutations.json"))
        for mutation in try #require(try JSONValue.parse(Array(text.utf8)).array) {
            let path = try #require(mutation["file"]?.string)
            let old = try #require(mutation["old"]?.string)
            #expect(repository.text(path)?.ranges(of: old).count == 1, "\(path): \(old)")
        }
    }

    @Test func `no two top-level types have the same name`() {
        let keywords: Set<Substring> = ["struct", "class", "enum", "protocol", "actor"]
        var paths: [Substring: [String]] = [:]
        for file in repository.sources(below: "Sources", "Tools") {
            for line in file.code where line.first?.isLetter == true {
                let words = line.split(separator: " ").drop { !keywords.contains($0) }
                guard let name = words.dropFirst().first else { continue }
                paths[name.prefix { $0.isLetter || $0.isNumber }, default: []].append(file.path)
            }
        }
        #expect(paths.count > 100)
        #expect(paths.filter { $0.value.count > 1 } == [:])
    }
}
