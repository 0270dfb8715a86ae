public import Core

/// The result of a key operation.
public struct KeyReport: Equatable, Sendable {
    public var order: KeyOrder
    /// The answer of each member, including this node.
    public var answers: [NodeID: KeyAnswer]
    /// The present members that did not answer in time.
    public var missing: [NodeID]

    /// Whether every present member has carried out the order.
    public var isComplete: Bool {
        missing.isEmpty && answers.values.allSatisfy(\.outcome.isDone)
    }

    /// The members that will lack the primary key after a restart, because their key files can't be
    /// written.
    public var keyFileStale: [NodeID] {
        answers.filter { $0.value.outcome == .keyFileStale }.map(\.key)
    }
}
