import Glibc
import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests of voters whose disks take long for an `fsync`.
    @Suite struct SlowDisks {
        private static let syncTime = Duration.seconds(1)

        /// Builds a library that delays each `fsync` while the file `slow` exists in the folder.
        private func library(in folder: TemporaryFolder) async throws -> String {
            try await compileLibrary(
                """
                #include <sys/syscall.h>
                #include <unistd.h>
                int fsync(int descriptor) {
                    if (access("\(folder.path)/slow", F_OK) == 0) sleep(\(Self.syncTime.components.seconds));
                    return syscall(SYS_fsync, descriptor);
                }

                """, in: folder)
        }

        private func alarm(at node: ClusterNode, about name: String) async throws -> String? {
            let status = try JSONValue.parse(Array(try await node.page("/v1/status").utf8))
            return status["alarms"]?.array?
                .first { $0["name"] == "disk_slow" && $0["node"]?.string == name }?["text"]?.string
        }

        @Test func `a failover takes a few fsyncs, and an alarm names the node and the folder`()
            async throws
        {
            let folder = try TemporaryFolder()
            let environment = ["LD_PRELOAD=\(try await library(in: folder))"]
            try await withCluster { add in
                var nodes: [ClusterNode] = []
                for name in ["s1", "s2", "s3"] {
                    nodes.append(
                        try await ClusterNode.start(
                            name, join: nodes.first, environment: environment,
                            ["--state-dir", "\(folder.path)/\(name)"]))
                    add(nodes[nodes.count - 1])
                }
                for node in nodes {
                    try await node.wait("view installed", "serving=3", "voters=3")
                    node.forget()
                }
                try write("", to: "\(folder.path)/slow")
                let begin = ContinuousClock.now
                _ = try await nodes[2].end(by: SIGKILL)
                for node in nodes.dropLast() { try await node.wait("view installed", "servers=2") }
                // Four fsyncs, and time to detect the failure on a busy machine.
                #expect(ContinuousClock.now - begin < Self.syncTime * 4 + .seconds(2))

                for name in ["s1", "s2"] {
                    try await poll(until: "s1 has the alarm of \(name)") {
                        try await alarm(at: nodes[0], about: name)?
                            .contains("\(folder.path)/\(name) on \(name)") ?? false
                    }
                }
                #expect(unlink("\(folder.path)/slow") == 0)
                try await poll(until: "the alarm ends") {
                    try await alarm(at: nodes[0], about: "s1") == nil
                }
            }
        }
    }
}
