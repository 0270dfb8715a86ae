import Glibc
import TestSupport

/// Reads the files of this repository.
struct Repository {
    /// Without a slash at the end.
    let root = Checkout.root

    /// The text of a file, by its path from the root; `nil` when it is not there.
    func text(_ path: String) -> String? {
        let descriptor = open("\(root)/\(path)", O_RDONLY)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        while true {
            var count = 0
            bytes += [UInt8](unsafeUninitializedCapacity: 1 << 16) { buffer, initialized in
                count = read(descriptor, buffer.baseAddress, 1 << 16)
                initialized = max(0, count)
            }
            guard count > 0 else { return String(decoding: bytes, as: UTF8.self) }
        }
    }

    func write(_ text: String, to path: String) -> Bool {
        let descriptor = open("\(root)/\(path)", O_WRONLY | O_CREAT | O_TRUNC, 0o644)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        let bytes = Array(text.utf8)
        return Glibc.write(descriptor, bytes, bytes.count) == bytes.count
    }

    /// The paths of the files below a folder, sorted.
    func paths(below folder: String) -> [String] {
        guard let stream = opendir("\(root)/\(folder)") else { return [] }
        defer { closedir(stream) }
        var paths: [String] = []
        while let entry = readdir(stream) {
            let name = withUnsafePointer(to: &entry.pointee.d_name) {
                $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            guard !name.hasPrefix(".") else { continue }
            let path = "\(folder)/\(name)"
            if Int32(entry.pointee.d_type) == Int32(DT_DIR) {
                paths += self.paths(below: path)
            } else {
                paths.append(path)
            }
        }
        return paths.sorted()
    }

    /// The Swift files below some folders.
    func sources(below folders: String...) -> [SourceFile] {
        Self.sources.filter { file in folders.contains { file.path.hasPrefix("\($0)/") } }
    }

    /// All Swift files of the repository, read once for all tests.
    private static let sources: [SourceFile] = {
        let repository = Repository()
        return ["Sources", "Tests", "Tools"].flatMap(repository.paths)
            .filter { $0.hasSuffix(".swift") }
            .compactMap { path in
                repository.text(path).map { SourceFile(path: path, text: $0) }
            }
    }()
}

/// A Swift file: its text, and its code without comments and the contents of literals.
struct SourceFile {
    let path: String
    let text: String
    let lines: [Substring]
    /// The code has as many lines as `lines`.
    let code: [Substring]

    init(path: String, text: String) {
        self.path = path
        self.text = text
        lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        var stripper = CodeStripper(text)
        code = stripper.stripped().split(separator: "\n", omittingEmptySubsequences: false)
    }

    /// Whether the file contains this text, also in a comment. It uses the C library, since a debug
    /// build would take a minute to search each line for each word.
    func holds(_ part: String) -> Bool { strstr(text, part) != nil }
}

/// A fault that a check has found.
struct Finding: Equatable, CustomStringConvertible {
    let path: String
    let line: Int
    let reason: String

    var description: String { "\(path):\(line): \(reason)" }
}
