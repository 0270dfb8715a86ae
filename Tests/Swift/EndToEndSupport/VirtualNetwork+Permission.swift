import Glibc
import Load

extension VirtualNetwork {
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
