internal import Core
internal import Glibc
internal import Gossip
internal import Logging
internal import Platform
internal import Synchronization

/// Connects a machine's main node with the further servers that run beside it and share its key file.
///
/// systemd passes no arguments from one unit to another. So the main node writes its gossip address
/// to a file, which both units name in a variable.
enum MainNode {
    /// The variable with that file for the main node.
    static let writerVariable = "HOKMD_INSTANCE_ADDRESS_FILE"
    /// The variable with that file for a further server.
    static let readerVariable = "HOKMD_INSTANCE_JOIN_FILE"

    /// Keeps the file current, if this is a main node.
    static func publishAddress(of gossip: GossipService, log: Logger) {
        guard let path = getenv(writerVariable).map({ String(cString: $0) }) else { return }
        let written = Mutex<Address?>(nil)
        gossip.subscribe { update in
            let address = update.snapshot.own.address
            written.withLock { written in
                guard written != address else { return }
                written = address
                // The file is in memory, so gossip's loop waits for no disk.
                do { try AtomicFile.write(Array("\(address)".utf8), to: path) } catch {
                    log.warning("address not written", metadata: ["reason": "\(path): \(error)"])
                }
            }
        }
    }

    /// Whether this process is a further server, of systemd or of the provisioner `process`.
    static var isBeside: Bool {
        getenv(readerVariable) != nil || getenv("HOKMD_INSTANCE_SCOPE") != nil
    }
}

extension Settings {
    /// Derives the settings of a further server from the main node's settings: the same hosts with free ports.
    mutating func moveBesideMainNode(
        _ variable: (String) -> String?, read: (String) throws(SettingsError) -> [UInt8]
    ) {
        guard let file = variable(MainNode.readerVariable) else { return }
        let announced = String(decoding: (try? read(file)) ?? [], as: UTF8.self)
        // With the announced address as a seed, this server announces the same host.
        join = [announced, gossipAddress.local.text].compactMap { try? PeerAddress(text: $0) }
        gossip = gossipAddress.with(port: 0)
        link = linkAddress.with(port: 0)
        advertiseGossipPort = nil
        advertiseLinkPort = nil
    }
}
