public import Core

/// The state of a change of keys in the whole cluster. The node that received the operator's
/// request runs it.
struct KeyOperation: Sendable {
    let order: KeyOrder
    var missing: [NodeID]
    var answers: [NodeID: KeyAnswer] = [:]
    var next: Instant
    let deadline: Instant
}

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
    public var unfiled: [NodeID] {
        answers.filter { $0.value.outcome == .unfiled }.map(\.key)
    }
}

/// The reason why a key operation did not start.
public enum KeyRefusal: Error, Equatable {
    /// This node is already running another key operation.
    case busy
    /// This node can't carry out the order itself.
    case refused(KeyAnswer.Outcome)
}
