import Admin
import ClusterConfiguration
import FoundationEssentials
import Glibc
import Platform
import Testing

@testable import hokmd

/// How a node follows real files, in the ways in which editors and deployment tools write them.
@Suite final class OwnFilesTests {
    private let folder: String
    private static let words = SettingKey(.players, "word-filter")
    private static let bots = SettingKey(.rooms, "bot-think")

    init() throws {
        var template = Array("/tmp/hokmd-own-XXXXXX".utf8CString)
        folder = try #require(mkdtemp(&template).map { String(cString: $0) })
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    /// Writes in place.
    private func write(_ text: String, to name: String) throws {
        try Data(text.utf8).write(to: URL(filePath: "\(folder)/\(name)"))
        chmod("\(folder)/\(name)", 0o600)
    }

    private func start(_ lines: String) throws -> OwnFiles {
        try write(lines, to: "hokmd.yaml")
        let path = "\(folder)/hokmd.yaml"
        let read: @Sendable () throws(SettingsError) -> Settings = { () throws(SettingsError) in
            try Settings(flags: ["--config", path], variable: { _ in nil }) {
                (try? File.read($0, bytesMax: 4_096)) ?? []
            }
        }
        return OwnFiles(try read(), reread: read)
    }

    private func startWithWords() throws -> OwnFiles {
        try write("one\n", to: "words")
        return try start("word-filter: \(folder)/words\n")
    }

    /// Looks at the files as often as a change needs to count.
    private func look(at files: inout OwnFiles) {
        for _ in 0..<2 { _ = files.update(isForced: false) }
    }

    private func words(of files: OwnFiles) -> String? {
        files.local.values[Self.words]?.digest.flatMap { files.local.contents[$0] }
            .map { String(decoding: $0, as: UTF8.self) }
    }

    @Test func `a file is read when two looks agree, and then not again`() throws {
        var files = try startWithWords()
        try write("two and\n", to: "words")
        var reads = [files.update(isForced: false)]
        try write("two and more\n", to: "words")
        for _ in 0..<3 { reads.append(files.update(isForced: false)) }
        #expect(reads == [false, false, true, false])
        #expect(words(of: files) == "two and more\n")
    }

    @Test func `a file is not read while its writer has it open, and an alarm names it`() throws {
        var files = try startWithWords()
        let descriptor = open("\(folder)/words", O_WRONLY | O_TRUNC | O_CLOEXEC)
        #expect(Glibc.write(descriptor, "half", 4) == 4)
        for _ in 0..<20 { look(at: &files) }
        #expect(words(of: files) == "one\n")
        #expect(files.mistakes.map { $0.reason.contains("still writes") } == [true])
        #expect(Glibc.write(descriptor, " and rest\n", 10) == 10)
        close(descriptor)
        look(at: &files)
        #expect(words(of: files) == "half and rest\n" && files.mistakes.isEmpty)
    }

    @Test func `a file that another one replaces by its name is read`() throws {
        var files = try startWithWords()
        try write("two\n", to: "new")
        #expect(rename("\(folder)/new", "\(folder)/words") == 0)
        look(at: &files)
        #expect(words(of: files) == "two\n")
    }

    @Test func `a link that gets another target is followed, as in a volume of Kubernetes`() throws
    {
        try write("one\n", to: "first")
        try write("two\n", to: "second")
        #expect(symlink("first", "\(folder)/words") == 0)
        var files = try start("word-filter: \(folder)/words\n")
        #expect(symlink("second", "\(folder)/next") == 0)
        #expect(rename("\(folder)/next", "\(folder)/words") == 0)
        look(at: &files)
        #expect(words(of: files) == "two\n")
    }

    @Test func `a deleted file is a mistake until it is written again`() throws {
        var files = try startWithWords()
        unlink("\(folder)/words")
        look(at: &files)
        #expect(files.local.invalid == [Self.words])
        #expect(files.mistakes.map { $0.reason.hasPrefix("\(folder)/words") } == [true])
        try write("three\n", to: "words")
        look(at: &files)
        #expect(words(of: files) == "three\n" && files.mistakes.isEmpty)
    }

    @Test(arguments: ["", "# nothing\n", "bot-think: soon\n", "bot-thinks: 3s\n"])
    func `an empty or wrong configuration file keeps the former values`(text: String) throws {
        var files = try start("bot-think: 2s\n")
        try write(text, to: "hokmd.yaml")
        look(at: &files)
        #expect(files.local.values[Self.bots] == .text("2s"))
        #expect(files.mistakes.map(\.alarm) == [.configurationRefused])
        #expect(files.mistakes.first?.reason.contains("hokmd.yaml") == true)
    }

    @Test func `a file of tokens with a mistake keeps the former tokens`() throws {
        let token = String(repeating: "ab", count: 32)
        try write("\(token)\n", to: "tokens")
        var files = try start("admin-token-file: \(folder)/tokens\n")
        _ = files.update(isForced: true)
        try write("short\n", to: "tokens")
        look(at: &files)
        #expect(files.tokens?.lines.count == 1)
        #expect(files.mistakes.map(\.subject) == ["admin tokens"])
    }

    @Test func `a webhook's secret with a mistake is not offered to the cluster`() throws {
        try write("whsec_" + String(repeating: "ab", count: 24) + "\n", to: "secret")
        var files = try start(
            "state-dir: \(folder)\nwebhook-url: https://example.com/hook\nwebhook-secret-file: \(folder)/secret\n"
        )
        let key = SettingKey(.results, "webhook-secret-file")
        #expect(files.local.values[key] != nil && files.mistakes.isEmpty)
        try write("", to: "secret")
        look(at: &files)
        #expect(files.local.values[key] == nil && files.local.invalid == [key])
    }
}
