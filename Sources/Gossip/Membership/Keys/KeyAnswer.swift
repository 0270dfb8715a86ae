/// A member's answer to a `KeyOrder`.
public struct KeyAnswer: Equatable, Sendable {
    /// What the member did with the order.
    public enum Outcome: UInt8, Sendable {
        case done = 0
        case unknownKey = 1
        case isPrimary = 2
        case full = 3
        /// A packet was sealed or opened with this key within the last minute.
        case inUse = 4
        case badKey = 5
        /// The order was carried out, but the member's key file can't be written and does not
        /// contain the primary key.
        case keyFileStale = 6

        public var isDone: Bool { self == .done || self == .keyFileStale }
    }
    public var outcome: Outcome
    /// The ids of the member's keys, the primary first.
    ///
    /// In the answer to `remove`, the last id is the removed key itself if the member still opens
    /// seat tokens with it. Version 0.1 never does, so it does not send that id.
    public var keyIDs: [UInt32]
}
