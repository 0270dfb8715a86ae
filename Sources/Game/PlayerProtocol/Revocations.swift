internal import Core

/// The users whom their site has removed or muted, each with the time up to which that covers the user's tokens.
package struct Revocations: Equatable, Sendable {
    /// Seconds since 1970, by the users' digests.
    private var times: [UInt64: UInt64] = [:]

    /// The last message that a removed user gets at a table or in the queue.
    package static let notice = ServerMessage.notice(
        "the site has removed you", code: "auth_revoked")

    package init() {}

    package var isEmpty: Bool { times.isEmpty }

    /// Stands for a user's ID, which may be erased later. It has 59 bits, so it can be the ID of a row.
    package static func digest(of id: String) -> UInt64 {
        ShortHash.number(of: Array(id.utf8)) >> 5
    }

    /// Stands for the user's right to chat, which a site revokes by a mute. A user's ID is UTF-8, so none has this digest.
    package static func chatDigest(of id: String) -> UInt64 {
        ShortHash.number(of: [0xFF] + id.utf8) >> 5
    }

    /// - Returns: whether more tokens are refused now.
    @discardableResult
    package mutating func add(_ digest: UInt64, until time: UInt64) -> Bool {
        guard times[digest].map({ $0 < time }) ?? true else { return false }
        times[digest] = time
        return true
    }

    /// A token that does not state when it was issued may be an earlier one.
    package func refuses(_ digest: UInt64, issuedAt: UInt64?) -> Bool {
        times[digest].map { (issuedAt ?? 0) <= $0 } ?? false
    }

    package func mutes(_ id: String, issuedAt: UInt64?) -> Bool {
        !isEmpty && refuses(Self.chatDigest(of: id), issuedAt: issuedAt)
    }

    package func refuses(_ user: SignedUser) -> Bool {
        !isEmpty && refuses(Self.digest(of: user.id), issuedAt: user.issuedAt)
    }
}
