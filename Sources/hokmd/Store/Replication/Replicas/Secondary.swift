internal import ClusterModel
internal import Core
internal import StoreMessages

/// The role of a secondary replica: passes the calls of primaries to this node's disk, one at a time.
///
/// It refuses calls of older views, and answers in the order of the disk. So once a new primary has
/// this disk's position, a former one can't change it.
struct Secondary {
    struct Caller {
        let call: ReplicaCall
        let node: NodeID
        /// The answer takes the way of the call. Nil for this node's own primary.
        var link: LinkID?
    }

    private var newest: (lineage: UInt64, view: UInt64) = (0, 0)
    private var running: (ticket: UInt64, caller: Caller)?
    private var waiting: Caller?

    mutating func receive(_ caller: Caller, in turn: inout StoreTurn) {
        let call = caller.call
        if newest.lineage != turn.lineage || newest.view < turn.view {
            newest = (turn.lineage, turn.view)
        }
        guard call.lineage == newest.lineage, call.view >= newest.view else { return }
        newest.view = call.view
        guard let present = running?.caller else {
            running = (turn.run(.serve(call, keepsLog: turn.keepsLog)), caller)
            return
        }
        if present.call.ticket == call.ticket, present.node == caller.node {
            running?.caller.link = caller.link
        } else {
            waiting = caller
        }
    }

    mutating func finished(_ result: DiskResult, in turn: inout StoreTurn) {
        guard let (ticket, caller) = running, ticket == result.ticket else { return }
        running = nil
        var progress: ReplicaProgress?
        if case .served(let served) = result.value { progress = served }
        let answer = ReplicaMessage.answer(
            ticket: caller.call.ticket, instance: turn.own.instance, progress: progress)
        turn.send(answer, to: caller.node, on: caller.link)
        if let next = waiting.take() { receive(next, in: &turn) }
    }
}
