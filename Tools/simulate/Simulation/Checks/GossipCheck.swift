internal import Core
internal import Gossip

/// Checks invariant G1 in every membership table, after every step that changed the table.
package struct GossipCheck: Sendable {
    /// What a node's table last contained about a member.
    private struct Seen: Sendable {
        var status: MemberStatus
        var incarnation: Incarnation
    }

    /// What a node has announced about itself.
    private struct Truth: Sendable {
        /// An immutable class instance, so that reading an entry copies nothing.
        final class Word: Sendable {
            let address: Address
            let metadata: Metadata

            init(of own: Member) {
                address = own.address
                metadata = own.metadata
            }
        }

        var latest = Incarnation(instance: 0)
        var words: [Incarnation: Word] = [:]
    }

    /// What was last found in one node's table.
    private struct Observer: Sendable {
        var seen: [NodeID: Seen] = [:]
        var own = Incarnation(instance: 0)
        var hash: UInt64 = 0
    }

    private var truths: [NodeID: Truth] = [:]
    /// One entry for each node.
    private var observers: [Observer] = []
    /// The nodes that left, with their instance and the members that acknowledged it.
    private var departed: [NodeID: (instance: UInt64, acknowledgedBy: Set<NodeID>)] = [:]

    package init() {}

    /// Resets what a node has seen, because a new instance starts with an empty table.
    mutating func begin(_ node: Int, id: NodeID) {
        while observers.count <= node { observers.append(Observer()) }
        observers[node] = Observer()
        for other in departed.keys { departed[other]?.acknowledgedBy.remove(id) }
    }

    mutating func forgot(_ id: NodeID, at node: Int) { observers[node].seen[id] = nil }

    mutating func departed(_ member: Member, acknowledgedBy: Set<NodeID>) {
        departed[member.id] = (member.incarnation.instance, acknowledgedBy)
    }

    /// - Parameter isDue: whether gossip reported an event, so that the whole table must be
    ///   checked.
    mutating func check(
        _ swim: inout SWIM, at node: Int, isDue: Bool
    ) -> (Violation.Invariant, String)? {
        let own = swim.node.table.entries[0].member.incarnation
        if own != observers[node].own {
            if own < observers[node].own {
                return (.ownIncarnation, "node \(node) went back to \(own)")
            }
            observers[node].own = own
            record(swim.own)
        }
        guard isDue || swim.node.table.hash != observers[node].hash else { return nil }
        observers[node].hash = swim.node.table.hash
        let observer = swim.node.table.entries[0].member.id
        for position in swim.node.table.entries.indices.dropFirst() {
            let id = swim.node.table.entries[position].member.id
            let status = swim.node.table.entries[position].member.status
            let incarnation = swim.node.table.entries[position].member.incarnation
            let seen = observers[node].seen[id]
            if let fault = check(swim.node.table.entries[position].member, of: observer, seen: seen)
            {
                return (fault.0, "at node \(node): \(fault.1)")
            }
            if seen?.status != status || seen?.incarnation != incarnation {
                observers[node].seen[id] = Seen(status: status, incarnation: incarnation)
            }
        }
        return nil
    }

    private mutating func record(_ own: Member) {
        var truth = truths[own.id] ?? Truth()
        truth.latest = max(truth.latest, own.incarnation)
        truth.words[own.incarnation] = Truth.Word(of: own)
        truths[own.id] = truth
    }

    private func check(
        _ member: Member, of observer: NodeID, seen: Seen?
    ) -> (Violation.Invariant, String)? {
        var name: String { "\(member.name) \(member.status) \(member.incarnation)" }
        guard let truth = truths[member.id], member.incarnation <= truth.latest else {
            return (.ownIncarnation, "\(name) is newer than any incarnation of that member")
        }
        // When a member leaves, other nodes receive only its new incarnation, not a new record.
        if let word = truth.words[member.incarnation], member.status != .left,
            word.address != member.address || word.metadata != member.metadata
        {
            return (.ownIncarnation, "\(name) differs from what that member announced")
        }
        if member.status == .failed, let gone = departed[member.id],
            gone.instance == member.incarnation.instance, gone.acknowledgedBy.contains(observer)
        {
            return (.leaveIsNoFailure, "\(name), and it had left")
        }
        guard let seen else { return nil }
        if member.incarnation < seen.incarnation {
            return (.deadStayDead, "\(name) was \(seen.incarnation)")
        }
        guard member.incarnation == seen.incarnation else { return nil }
        if seen.status == .left, member.status != .left {
            return (.leaveIsNoFailure, "\(name) had left")
        }
        if seen.status == .failed, member.status.isPresent {
            return (.deadStayDead, "\(name) was failed")
        }
        return nil
    }
}
