internal import Core
internal import Gossip

// What an operator sees of the store, and does for it.
extension World {
    /// `hokmd forget`, whose broadcast reaches all running nodes.
    package mutating func forget(_ subject: Int) {
        trace.log(now, "the operator forgets n\(subject)")
        let id = nodes[subject].id
        for node in nodes where node.isUp {
            node.swim.dismiss(id, now: local(node.index))
            sendToActors(node.index, .ended([id]))
            dismiss(subject, at: node.index)
        }
    }

    /// `hokmd recover`.
    package mutating func recover(without lost: [Int], at index: Int) {
        trace.log(now, "the operator recovers at n\(index) without \(lost)")
        sendToViews(index, .recover(lost: Set(lost.map { nodes[$0].id })))
        runUntilIdle(index)
    }

    /// A running node with a later view would be a second cluster.
    mutating func checkRecovery(from former: View) {
        viewCheck.recovered(from: former)
        for node in nodes where node.isUp {
            guard let view = node.views.installed, view.lineage == former.lineage,
                view.number > former.number
            else { continue }
            fail((.oneDocument, "node \(node.index) has view \(view.number) beside a recovery"))
        }
    }

    /// Restarts the nodes that a recovery has shut out, as their service managers do.
    package mutating func restartShutOutNodes() {
        for node in nodes {
            guard let promises = node.shutOutWith.take(), node.isAlive else { continue }
            node.lifecycle = .leaving
            crash(node.index)
            node.disk.write(promises, token: 0)
            node.disk.complete(0)
            viewCheck.lostDisk(node.index)
            start(node.index)
        }
    }

    /// Starts a node with a copy of another node's key file.
    package mutating func start(_ index: Int, withKeysOf other: Int) {
        nodes[index].keyring = nodes[other].keyring
        start(index)
    }

    func describe(_ store: StoreView) -> String {
        func name(_ id: NodeID) -> String { indexOf[id].map { "n\($0)" } ?? "\(id)" }
        let replicas = store.replicas.map { "\(name($0.node))/\($0.instance % 10_000) \($0.state)" }
        let departed = store.departed.map { name($0.node) }
        return " replicas=\(replicas) minimum=\(store.minimum) departed=\(departed)"
            + " floor=\(store.floor.view).\(store.floor.number) \(store.phase)"
            + (store.cordoned.isEmpty ? "" : " fenced=\(store.cordoned.map(name))")
    }
}
