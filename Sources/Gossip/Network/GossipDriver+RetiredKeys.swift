internal import Core
internal import Glibc

/// Exchanges removed keys between members, so that seat tokens open at every gateway.
///
/// A gateway may have joined after the key that sealed a token was removed. So each member sends
/// its removed keys to a new member at once, and to the others one by one in case a packet was
/// lost. Version 0.1 ignores these messages.
extension GossipDriver {
    func tellRetiredKeys(to id: NodeID, now: Instant) {
        let keys = swim.keyring.retiredForOthers(wallClock: Self.wallSeconds)
        guard !keys.isEmpty, id != swim.own.id else { return }
        swim.send(Envelope.retiredKeys(keys).bytes, to: id, now: now)
    }

    /// Called every `reportInterval`.
    func tellRetiredKeysToAnyone(now: Instant) {
        let present = swim.table.entries.dropFirst().filter { $0.member.status.isPresent }
        guard let entry = present.randomElement(using: &generator) else { return }
        tellRetiredKeys(to: entry.member.id, now: now)
    }

    /// Revokes a key on this node, and informs every member.
    func revoke(_ id: UInt32, now: Instant) {
        swim.revoke(id)
        for entry in swim.table.entries.dropFirst() where entry.member.status.isPresent {
            tellRetiredKeys(to: entry.member.id, now: now)
        }
    }

    static var wallSeconds: UInt64 { UInt64(max(0, time(nil))) }
}
