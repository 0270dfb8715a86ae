import Glibc
import JSON
import NIOCore
import Testing

/// A node of a test cluster, with the lines that it has logged.
final class ClusterNode {
    let name: String
    let process: ServerProcess
    /// The address of its gossip port, `127.0.0.1:PORT`.
    private(set) var gossip = ""
    private(set) var lines: [String] = []
    /// Index of the first line that `wait` searches.
    private var start = 0
    private var hasEnded = false

    init(_ name: String, _ process: ServerProcess) {
        self.name = name
        self.process = process
    }

    /// Starts a node, and returns once it listens for other nodes.
    static func start(
        _ name: String, join: ClusterNode? = nil, mode: String = "server",
        environment: [String] = [], through wrapper: [String] = [], _ flags: [String] = []
    ) async throws -> ClusterNode {
        let seeds = join.map { ["--join", $0.gossip] } ?? []
        let program = [ServerProcess.binary, "--mode", mode, "--name", name]
        let command = wrapper + program + seeds + flags
        let process = try await ServerProcess.spawn(
            Array(command.dropFirst()), environment: environment, program: command[0])
        let node = ClusterNode(name, process)
        let line = try await node.wait("listening", "gossip=")
        node.gossip = ClusterNode.field("gossip", of: line) ?? ""
        return node
    }

    /// The port on which the node listens for `players`, `admin` or `link`. Waits until the log has
    /// it.
    func waitForPort(_ name: String) async throws -> Int {
        let logged = lines.first { $0.contains("listening") && $0.contains("\(name)=") }
        let line =
            if let logged { logged } else { try await wait("listening", "\(name)=") }
        let port = ClusterNode.field(name, of: line)?.split(separator: ":").last
        return try #require(port.flatMap { Int($0) })
    }

    /// Makes `wait` ignore all lines that were logged before this call.
    func forget() { start = lines.count }

    /// Waits for a line with all these words and returns it. It searches the lines since the last
    /// `forget`, so events may happen in any order.
    @discardableResult
    func wait(_ words: String...) async throws -> String {
        var index = start
        while true {
            if index == lines.count {
                let last = lines.suffix(12)
                lines.append(
                    try await process.errors.next(
                        within: patience, "\(name) to say \(words), after \(last)"))
            }
            if ClusterNode.holds(lines[index], words) { return lines[index] }
            index += 1
        }
    }

    private static func holds(_ line: String, _ words: [String]) -> Bool {
        let parts = line.split(separator: " ").map(String.init)
        return words.allSatisfy { word in
            word.hasSuffix("=")
                ? parts.contains { $0.hasPrefix(word) }
                : word.contains(" ") ? line.contains(word) : parts.contains(word)
        }
    }

    /// Whether one of the lines that were read so far has all these words.
    func hasLogged(_ words: String...) -> Bool {
        lines.contains { ClusterNode.holds($0, words) }
    }

    /// Sends the signal and waits until the process ends.
    func end(
        by signal: Int32, within time: TimeAmount = patience
    ) async throws -> ServerProcess.Ending {
        process.send(signal)
        let ending = try await process.ended(within: time)
        hasEnded = true
        return ending
    }

    /// Ends the process, if it still runs.
    func clear() async {
        if !hasEnded { _ = try? await end(by: SIGKILL) }
    }

    static func field(_ name: String, of line: String) -> String? {
        line.split(separator: " ").first { $0.hasPrefix(name + "=") }
            .map { String($0.dropFirst(name.utf8.count + 1)) }
    }
}

/// Runs `body`, which passes each node that it starts to `add`. Ends all these nodes afterwards.
func withCluster(_ body: (_ add: (ClusterNode) -> Void) async throws -> Void) async throws {
    var nodes: [ClusterNode] = []
    do {
        try await body { nodes.append($0) }
    } catch {
        for node in nodes { await node.clear() }
        throw error
    }
    for node in nodes { await node.clear() }
}

/// A folder for one test. It is deleted with its content when this object is.
final class TemporaryFolder {
    let path: String

    init() throws {
        var template = Array("/tmp/hokmd-test-XXXXXX".utf8CString)
        try #require(mkdtemp(&template) != nil)
        path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    deinit { remove(path, depth: 0) }

    private func remove(_ path: String, depth: Int) {
        if unlink(path) == 0 || depth > 2 { return }
        if let folder = opendir(path) {
            while let entry = readdir(folder) {
                let name = withUnsafeBytes(of: entry.pointee.d_name) {
                    String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
                }
                if name != ".", name != ".." { remove("\(path)/\(name)", depth: depth + 1) }
            }
            closedir(folder)
        }
        rmdir(path)
    }
}
