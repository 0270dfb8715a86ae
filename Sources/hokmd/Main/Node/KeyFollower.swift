import Gossip
import NIOCore
import ServiceLifecycle

/// Lets a further server of a machine follow an edit of the keys, of which only the main node was told.
/// It reads the files while the server has no quorum, so an edit alone changes nothing.
struct KeyFollower: Service {
    let settings: Settings
    let gossip: GossipService
    let reload: @Sendable () throws(SettingsError) -> Settings

    /// Throws if the server is left in a former cluster, where it can't drain. systemd restarts it.
    func run() async throws {
        let (ticks, ticker) = AsyncStream.makeStream(
            of: Void.self, bufferingPolicy: .bufferingNewest(1))
        let interval = gossip.timeScale.amount(.seconds(1))
        let timer = gossip.eventLoop.scheduleRepeatedTask(initialDelay: interval, delay: interval) {
            _ in
            ticker.yield()
        }
        defer { timer.cancel() }
        try await cancelWhenGracefulShutdown {
            for await _ in ticks where !gossip.snapshot.seesMajority { try readFiles() }
        }
    }

    private func readFiles() throws(Failure) {
        guard let new = try? reload() else { return }
        guard new.cluster == settings.cluster, (new.keyFile == nil) == (settings.keyFile == nil)
        else {
            throw Failure(.failed, "cluster or key-file has changed, so this server must restart")
        }
        if let path = new.keyFile, let keyring = try? KeyFile.read(path.text) {
            gossip.setKeyring(keyring)
        }
    }
}
