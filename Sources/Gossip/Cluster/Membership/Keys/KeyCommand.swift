public import Core

/// A change of keys that every member must make.
public enum KeyCommand: Equatable, Sendable {
    /// Changes nothing. The answer lists the member's keys.
    case list
    case install([UInt8])
    case use(UInt32, generation: UInt32)
    case remove(UInt32)
}

/// A member's answer to a `KeyCommand`.
public struct KeyAnswer: Equatable, Sendable {
    /// What the member did with the command.
    public enum Outcome: UInt8, Sendable {
        case done = 0
        case unknownKey = 1
        case isPrimary = 2
        case full = 3
        /// Release 0.6.0 refuses to remove a key that it has used within the last minute.
        case inUse = 4
        case badKey = 5
        /// The command was carried out, but the member's key file can't be written and does not contain the active key.
        case keyFileStale = 6

        public var isDone: Bool { self == .done || self == .keyFileStale }
    }
    public var outcome: Outcome
    /// The ids of the member's keys, the primary first.
    ///
    /// In the answer to `remove`, the last id is the removed key itself if the member still opens
    /// seat tokens with it.
    public var keyIDs: [UInt32]
}

/// The reason why a key operation did not start.
public enum KeyRefusal: Error, Equatable {
    /// This node is already running another key operation.
    case busy
    /// This node can't carry out the command itself.
    case refused(KeyAnswer.Outcome)
}

/// The result of a key operation.
public struct KeyReport: Equatable, Sendable {
    public var command: KeyCommand
    /// The answer of each member, including this node.
    public var answers: [NodeID: KeyAnswer]
    /// The present members that did not answer in time.
    public var missing: [NodeID]

    /// Whether every present member has carried out the command.
    public var isComplete: Bool {
        missing.isEmpty && answers.values.allSatisfy(\.outcome.isDone)
    }

    /// The members that will lack the active key after a restart, because their key files can't be
    /// written.
    public var keyFileStale: [NodeID] {
        answers.filter { $0.value.outcome == .keyFileStale }.map(\.key)
    }
}
