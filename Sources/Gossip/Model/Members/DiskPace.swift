/// How long a node takes to write its promises, and so to vote.
public enum DiskPace: UInt8, Sendable {
    case quick
    /// The latest write took longer than `ViewTiming.diskWaitMax`.
    case slow
    /// The present write has taken longer than that, and twice as long as the latest one.
    case hung
}
