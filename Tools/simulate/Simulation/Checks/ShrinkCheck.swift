internal import Gossip

// Checks invariant V2: a stop or a failure never lowers the number of voters, or of the disks that a commit needs.
extension World {
    func shrinkage(from view: View, to next: View) -> String? {
        guard view.lineage == next.lineage else { return nil }
        return lostVoters(from: view, to: next) ?? lostDisk(from: view, to: next)
    }

    private func lostVoters(from view: View, to next: View) -> String? {
        func voters(of view: View) -> [SimulatedNode] {
            view.voters.members.compactMap { indexOf[$0.node].map { nodes[$0] } }
        }
        let before = voters(of: view)
        let after = voters(of: next)
        guard after.count < before.count, !before.contains(where: \.wasDismissed) else {
            return nil
        }
        // A node that joins may make fewer voters better: by its disk, or by a third machine or zone.
        let places = Set(after.map { "\(machineOfNode($0.index))/\($0.zone)" })
        let isBetter = places.count >= 3 || before.contains { $0.lifetime > after[0].lifetime }
        return isBetter ? nil : "view \(next.number) has \(after.count) of \(before.count) voters"
    }

    private func lostDisk(from view: View, to next: View) -> String? {
        guard let before = view.store, let after = next.store, after.minimum < before.minimum,
            // A recovery resets the floor, and a store that no primary has confirmed has no commit.
            after.floor >= before.floor, before.floor.number > 0,
            !nodes.contains(where: { $0.wasDismissed && $0.lifetime == 0 })
        else { return nil }
        return "a commit in view \(next.number) needs only one disk"
    }
}
