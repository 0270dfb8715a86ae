import Core
import Glibc
import Gossip
import Monitoring

/// The name of the computer on which a node runs. Nodes with the same one may fail together.
struct MachineName: SettingValue, Equatable {
    static let placeholder = "MACHINE"
    let text: String

    /// The maximum length of a DNS name, and so of a Kubernetes node's name.
    private static let bytesMax = 253

    init(text: String) throws(InvalidValue) {
        guard (1...Self.bytesMax).contains(text.utf8.count),
            text.utf8.allSatisfy(HostPort.isNameByte)
        else { throw InvalidValue(text, expected: "a name of letters, digits, '.', '_' and '-'") }
        self.text = text
    }

    /// The default. Each container has a host name of its own, but the containers on one machine share the kernel,
    /// and so its boot ID.
    init(host: String, containerBootID: UInt64?) {
        text =
            containerBootID.map { "kernel-" + Self.digest("\($0)") }
            ?? (try? MachineName(text: host))?.text ?? "host-" + Self.digest(host)
    }

    static let current = MachineName(
        host: SystemName.current.full, containerBootID: isInContainer ? MachineMetrics.bootID : nil)

    /// The name in gossip. A long one ends with a hash, because its end may be all that differs.
    var announced: String {
        guard text.utf8.count > GossipLimits.machineBytesMax else { return text }
        let end = "-" + Self.digest(text)
        return text.prefix(GossipLimits.machineBytesMax - end.count) + end
    }

    private static func digest(_ text: String) -> String {
        String(NodeID(name: text).description.suffix(8))
    }

    private static var isInContainer: Bool {
        FirstProcess.endsContainer || getenv("KUBERNETES_SERVICE_HOST") != nil
            || access("/.dockerenv", F_OK) == 0 || access("/run/.containerenv", F_OK) == 0
    }
}
