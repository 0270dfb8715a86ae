import Glibc
import Load

extension VirtualNetwork {
    /// Runs a shell command in the namespace of a node, which need not have started yet.
    ///
    /// - Throws: `ConditionNotMet` if the command fails.
    func shell(_ command: String, at node: String) async throws {
        try await run(namespace(of: node).commandPrefix + ["sh", "-c", command])
    }

    /// Whether this machine allows to create such a network.
    static var isAllowed: Bool {
        get async {
            guard geteuid() == 0, let network = try? await VirtualNetwork() else { return false }
            let isAllowed = (try? await network.namespace(of: "n")) != nil
            try? await network.end()
            return isAllowed
        }
    }
}
