internal import Core

// The rows in which the store records its own past (docs/decisions/store.md#what-a-store-lacks). Like a pruned result,
// they have no content. Of two such rows with one key, the later one counts.
extension SiteEntry {
    package static let gapKey = "/gap"
    private static let erasurePrefix = "/erased/"

    /// Records that the store may lack commits from before this time, in seconds since 1970. It stands for the
    /// missing rows, and so expires as they would have.
    package static func gap(until time: UInt64) -> SiteEntry { note(gapKey, time: time) }

    /// Records that a user was erased from all events up to this time. It never expires.
    ///
    /// - Parameter user: as in `users`.
    package static func erasure(of user: UInt64, until time: UInt64) -> SiteEntry {
        note(key(ofErasure: user), time: time)
    }

    package static func key(ofErasure user: UInt64) -> String { erasurePrefix + user.hexText }

    /// What a lookup returns for a `Revocation.usedID`.
    package static func forgottenMatch(_ id: String) -> SiteEntry { note(id, time: 0) }

    /// A delivered result without content.
    static func note(_ key: String, time: UInt64) -> SiteEntry {
        var row = SiteEntry(
            key: key, event: .matchEnded, webhookID: "", room: nil, digest: 0, fingerprint: 1,
            time: time, ref: [], data: [])
        row.isDelivered = true
        return row
    }

    package var isGap: Bool { key == Self.gapKey }

    /// The user in the row of an erasure.
    package var erasedUser: UInt64? {
        guard key.hasPrefix(Self.erasurePrefix) else { return nil }
        return UInt64(key.dropFirst(Self.erasurePrefix.count), radix: 16)
    }

    /// Whether this gap may hide the use of a token's entry. A token without `iat` may be an early one.
    package func hidesEntry(issuedAt: UInt64?) -> Bool {
        (issuedAt ?? 0) <= time + SiteClock.leewaySeconds
    }
}
