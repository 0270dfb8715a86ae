internal import Core

/// The state of a change of keys in the whole cluster. The node that received the operator's
/// request runs it.
struct KeyOperation: Sendable {
    let order: KeyOrder
    var missing: [NodeID]
    var answers: [NodeID: KeyAnswer] = [:]
    var next: Instant
    let deadline: Instant
}
