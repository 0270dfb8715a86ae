import Gossip
import Platform

/// Keeps a node out of a cluster that was founded with the other value of the option `store`.
struct StoreSwitch: Sendable {
    let settings: Settings

    /// More than any file of promises.
    private static let bytesMax = 1 << 20

    /// Checks the view in the state directory, and writes nothing. Gossip handles unreadable files.
    func checkStoredView() throws(Failure) {
        guard let folder = settings.stateDirectory?.text,
            let bytes = try? File.read("\(folder)/promises", bytesMax: Self.bytesMax)
        else { return }
        try check((try? Promises(decoding: bytes))?.view, of: "the cluster of \(folder)")
    }

    /// Ends the process at a view that does not fit, before a later subscriber gets that view.
    func watch(_ gossip: GossipService) {
        gossip.subscribe { update in
            do { try check(update.snapshot.view, of: "the cluster") } catch {
                Failure.exit(with: error)
            }
        }
    }

    private func check(_ view: View?, of cluster: String) throws(Failure) {
        guard let view, (view.store != nil) != settings.rooms.usesStore else { return }
        let word = view.store == nil ? "without" : "with"
        throw Failure(
            .badConfiguration, "\(cluster) was founded \(word) --store; start this node \(word) it")
    }
}
