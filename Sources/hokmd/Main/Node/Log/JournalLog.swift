import Core
import Gossip
import Logging
import NodeAdmin
import ServiceLifecycle

/// Writes the notes about rooms to the log once a second, so that no event loop waits for their lines.
struct JournalLog: Service {
    let journal: RoomJournal
    let gossip: GossipService
    let log: Logger

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var lines = JournalLines(log: log)
            let began = ContinuousClock.now
            for await _ in gossip.seconds() {
                lines.write(journal.takeUnlogged(), now: .origin + (.now - began))
            }
            lines.write(journal.takeUnlogged(), now: .origin + (.now - began), isLast: true)
        }
    }
}
