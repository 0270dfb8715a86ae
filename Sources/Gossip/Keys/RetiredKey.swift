/// The subkey that a member keeps of a removed cluster key, so that it can still decrypt seat tokens.
///
/// Players who took a seat before the removal still have tokens that were sealed with the key. The
/// part is derived from the key, but the key can't be derived from the part. So it can't be used to
/// join the cluster or to open packets.
public struct RetiredKey: Sendable, Equatable {
    /// The id of the removed key.
    public let id: UInt32
    /// Nil if the key was revoked. It then opens no seat tokens, even if another member still has
    /// the part.
    public let seatKey: Key?
    /// Seconds since 1970 after which the entry is dropped.
    public let expires: UInt64

    /// How long an entry is kept: the lifetime of a seat token, which is a day, and an hour for
    /// differences between clocks.
    public static let lifetimeSeconds: UInt64 = 25 * 3_600

    public var isRevoked: Bool { seatKey == nil }
}

extension Key {
    /// The key that encrypts seat tokens while this is the active key.
    public var seatKey: Key? { derived(1, context: "hokmseat") }
}

extension Keyring {
    /// The greatest number of removed keys that are stored, far more than the rotations of a day.
    /// The oldest is dropped first.
    static let retiredMax = 16

    /// The keys that open seat tokens, starting with the one derived from the active key. Nil if the system has no
    /// locked memory left.
    public var seatKeys: [Key]? {
        let accepted = keys.compactMap(\.seatKey)
        return accepted.count == keys.count ? accepted + retired.compactMap(\.seatKey) : nil
    }

    /// Whether this key was removed, but seat tokens that were sealed with it still open.
    public func isRetired(_ id: UInt32) -> Bool {
        retired.contains { $0.id == id && !$0.isRevoked }
    }

    func isRevoked(_ id: UInt32) -> Bool { retired.contains { $0.id == id && $0.isRevoked } }

    /// Removes a key, but keeps the part that opens its seat tokens.
    public mutating func retire(_ id: UInt32, wallClock: UInt64) throws(Refusal) {
        let key = key(id)
        try remove(id)
        if let key { remember(key, wallClock: wallClock) }
    }

    /// Keeps the seat token parts of the keyring that this one replaces: its removed keys, and the
    /// keys that this keyring lacks.
    package mutating func remember(_ former: Keyring, wallClock: UInt64, doubt: UInt64 = 0) {
        merge(former.retired, wallClock: wallClock)
        for key in former.keys { remember(key, wallClock: wallClock + doubt) }
    }

    private mutating func remember(_ key: Key, wallClock: UInt64) {
        guard self.key(key.id) == nil, let seatKey = key.seatKey else { return }
        merge(
            [
                RetiredKey(
                    id: key.id, seatKey: seatKey,
                    expires: wallClock + RetiredKey.lifetimeSeconds)
            ], wallClock: wallClock)
    }

    /// Removes a key for every purpose, and prevents it from being installed again.
    package mutating func revoke(_ id: UInt32, wallClock: UInt64) {
        merge(
            [
                RetiredKey(
                    id: id, seatKey: nil, expires: wallClock + RetiredKey.lifetimeSeconds)
            ], wallClock: wallClock)
    }

    /// Merges the removed keys that another member or a key file lists.
    ///
    /// The expiry of a known entry is not changed. Otherwise members would extend each other's
    /// entries without end.
    package mutating func merge(_ others: [RetiredKey], wallClock: UInt64) {
        for other in others where other.expires > wallClock {
            guard other.id != primary.id, !isRevoked(other.id) else { continue }
            if other.isRevoked {
                keys.removeAll { $0.id == other.id }
                retired.removeAll { $0.id == other.id }
            } else if key(other.id) != nil || isRetired(other.id) {
                continue
            }
            retired.append(other)
        }
        retired = retired.suffix(Keyring.retiredMax)
    }

    package mutating func dropExpired(wallClock: UInt64) {
        retired.removeAll { $0.expires <= wallClock }
    }

    /// The entries that other members need to open every seat token that this node opens. They may
    /// have joined with a key file that lacks some of the keys.
    package func retiredForOthers(wallClock: UInt64) -> [RetiredKey] {
        let expires = wallClock + RetiredKey.lifetimeSeconds
        return retired
            + keys.dropFirst().compactMap { key in
                key.seatKey.map { RetiredKey(id: key.id, seatKey: $0, expires: expires) }
            }
    }
}
