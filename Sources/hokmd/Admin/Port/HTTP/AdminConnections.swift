internal import NIOCore
internal import Synchronization

/// The open connections of the admin port. At the limit an old connection makes room for the new
/// one, so that a client can't lock out health probes and operators.
final class AdminConnections: Sendable {
    private struct Entry {
        let channel: any Channel
        let peer: String
        /// When it was opened, or made its last request with access.
        var usedAt = NIODeadline.now()
        /// Whether it has made a request with access: with a token, if the port requires one.
        var hasAccess = false
    }

    private let limit: Int
    private let entries = Mutex<[ObjectIdentifier: Entry]>([:])

    init(limit: Int) {
        self.limit = limit
    }

    func add(_ channel: any Channel, from peer: String) {
        let id = ObjectIdentifier(channel)
        let displaced = entries.withLock { entries -> Entry? in
            defer { entries[id] = Entry(channel: channel, peer: peer) }
            guard entries.count >= limit else { return nil }
            return leastNeeded(among: entries).flatMap { entries.removeValue(forKey: $0) }
        }
        displaced?.channel.close(promise: nil)
        channel.closeFuture.whenComplete { _ in
            _ = self.entries.withLock { $0.removeValue(forKey: id) }
        }
    }

    func recordAccess(of channel: any Channel) {
        entries.withLock { entries in
            entries[ObjectIdentifier(channel)]?.usedAt = .now()
            entries[ObjectIdentifier(channel)]?.hasAccess = true
        }
    }

    /// The oldest connection of the address that has the most. Connections with access are spared,
    /// unless they leave less than a quarter of the places to new ones.
    private func leastNeeded(among entries: [ObjectIdentifier: Entry]) -> ObjectIdentifier? {
        let sparesAccess = entries.values.count { !$0.hasAccess } > limit / 4
        let candidates = entries.lazy.filter { !(sparesAccess && $0.value.hasAccess) }
        var counts: [String: Int] = [:]
        for (_, entry) in candidates { counts[entry.peer, default: 0] += 1 }
        let most = counts.values.max()
        return candidates.filter { counts[$0.value.peer] == most }
            .min { $0.value.usedAt < $1.value.usedAt }?.key
    }

    func closeAll(at deadline: NIODeadline) async {
        for channel in entries.withLock({ $0.values.map(\.channel) }) {
            let timer = channel.eventLoop.scheduleTask(deadline: deadline) {
                channel.close(promise: nil)
            }
            try? await channel.closeFuture.get()
            timer.cancel()
        }
    }
}
