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
        try await cancelWhenGracefulShutdown {
            for await _ in gossip.seconds() where !gossip.snapshot.seesMajority { try readFiles() }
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

extension GossipService {
    /// Has an element every second, until the task that reads it is cancelled.
    func seconds() -> AsyncStream<Void> {
        AsyncStream(bufferingPolicy: .bufferingNewest(1)) { ticker in
            let interval = timeScale.amount(.seconds(1))
            let timer = eventLoop.scheduleRepeatedTask(initialDelay: interval, delay: interval) {
                _ in
                ticker.yield()
            }
            ticker.onTermination = { _ in timer.cancel() }
        }
    }
}
