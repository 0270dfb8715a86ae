import Glibc

/// A PostgreSQL server that runs until this object is released. Every method blocks.
///
/// `Tests/System/support/postgres.py` runs it, and ends when its input is closed.
package final class TestDatabase: Sendable {
    private struct ScriptEnded: Error {}

    package let urlFile: String
    private let socket: CInt
    private let script: pid_t

    package init(hasSynchronousStandby: Bool = false) throws {
        var (ends, pid, actions) = (
            [CInt](repeating: 0, count: 2), pid_t(), posix_spawn_file_actions_t()
        )
        socketpair(AF_UNIX, CInt(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends)
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        for target: CInt in [0, 1] { posix_spawn_file_actions_adddup2(&actions, ends[1], target) }
        let words =
            [
                "env", "PYTHONPATH=\(Checkout.root)/Tests/System", "/usr/bin/python3", "-Bm",
                "support.postgres",
            ]
            + (hasSynchronousStandby ? ["standby"] : [])
        let arguments = words.map { strdup($0) }
        defer { for each in arguments { free(each) } }
        posix_spawnp(&pid, "env", &actions, nil, arguments + [nil], environ)
        close(ends[1])
        (socket, script, urlFile) = (ends[0], pid, try Self.line(from: ends[0]))
    }

    deinit {
        close(socket)
        waitpid(script, nil, 0)
    }

    /// Ends the server without a checkpoint, and starts it again.
    package func crash() throws { try sql("crash") }

    /// Crashes the server and promotes its standby. The former server then becomes the standby.
    package func failOver() throws { try sql("promote") }

    /// Runs a file of statements as the nodes' role.
    package func load(_ path: String) throws { try sql("load \(path)") }

    /// Runs one line as the superuser. Bars separate the columns of the answer, and semicolons its rows.
    @discardableResult
    package func sql(_ statement: String) throws -> String {
        let bytes = Array("\(statement)\n".utf8)
        send(socket, bytes, bytes.count, CInt(MSG_NOSIGNAL))
        return try Self.line(from: socket)
    }

    private static func line(from socket: CInt) throws -> String {
        var (line, byte) = ([UInt8](), UInt8())
        while read(socket, &byte, 1) == 1 {
            guard byte != 0x0A else { return String(decoding: line, as: UTF8.self) }
            line.append(byte)
        }
        throw ScriptEnded()
    }
}
