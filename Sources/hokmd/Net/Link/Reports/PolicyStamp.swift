/// Names one edit of a scaling policy. Of two edits, the one with the greater stamp decides.
public struct PolicyStamp: Comparable, Sendable {
    /// When the file was edited, in milliseconds since 1970.
    public var time: Int64
    /// Identifies the content, and orders edits with the same time.
    public var digest: UInt64

    public init(time: Int64, digest: UInt64) {
        self.time = time
        self.digest = digest
    }

    public static func < (left: Self, right: Self) -> Bool {
        (left.time, left.digest) < (right.time, right.digest)
    }
}

/// A scaler's own policy file.
public struct PolicyFileReport: Equatable, Sendable {
    /// Identifies the content, like the digest of a `PolicyStamp`.
    public var digest: UInt64
    /// Whether the file is not in force, although no later edit has outdated it.
    public var isIgnored: Bool

    public init(digest: UInt64, isIgnored: Bool) {
        self.digest = digest
        self.isIgnored = isIgnored
    }
}
