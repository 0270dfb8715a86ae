package import ClusterModel
package import Core

/// Why a cluster can't choose views or commit, and the one thing that its operator should do next. Alarms and
/// commands print it, and add no advice of their own.
///
/// The first row that applies wins. Where absent nodes would help, the operator is asked to bring them back,
/// and `step` applies only if they are gone for good. After a step, a later row may apply.
///
/// | state | step |
/// |---|---|
/// | the node has lost its view, and no member sends one | `recover`, without all former members |
/// | the quorum needs an absent voter | `recover`, without the missing voters |
/// | the quorum needs a voter whose disk fails or hangs | repair |
/// | the quorum needs a voter that has lost its promises | `recover`, without the missing voters |
/// | no replica is present | `recover` without them, or first add a disk |
/// | the settlement waits for a present replica | repair |
/// | no replica that has answered has the data | `recover`, without all replicas |
/// | the settlement waits for an absent replica | `forget` |
/// | a commit waits for a resync | wait |
/// | a commit needs two machines, and `forget` would lower that to one that works | `forget` |
/// | a present disk fails, or has no link | repair |
///
/// Only the primary can tell the rows from the settlement on.
package struct Diagnosis: Equatable, Sendable {
    package enum Cause: Sendable {
        case viewLost
        case votersMissing, voterDisksFail, voterDisksHang
        case replicasAbsent, newerDataAbsent, dataLost
        case disksFail, disksUnlinked, resync
        case database, leftDatabase
        /// The cluster changes its primary or its replicas.
        case change
    }

    package enum Step: Equatable, Sendable {
        case wait
        case repair([NodeID])
        case addDisk
        case forget([NodeID])
        case recover([NodeID])
    }

    /// What one node knows of its cluster.
    package struct State {
        var view: View?
        var roster: StoreRoster
        var seesMajority: Bool
        /// See `ClusterSnapshot.formerMembers`.
        package var formerMembers: Set<NodeID> = []
        /// Why this node's store can't commit; nil if it can.
        package var stall: StoreStall?
        /// Whether this node's data was in a database, which it no longer names.
        package var hasLeftDatabase = false

        package init(view: View?, roster: StoreRoster, seesMajority: Bool) {
            self.view = view
            self.roster = roster
            self.seesMajority = seesMajority
        }
    }

    package let cause: Cause
    /// The nodes that have the problem.
    package let nodes: [NodeID]
    /// The absent nodes whose return makes `step` unnecessary.
    package let wanted: [NodeID]
    package let step: Step

    fileprivate init(_ cause: Cause, _ nodes: [NodeID], wanted: [NodeID] = [], _ step: Step) {
        self.cause = cause
        self.nodes = nodes
        self.wanted = wanted
        self.step = step
    }

    /// Returns nil if this node sees nothing that stops views or commits.
    package init?(of state: State) {
        guard
            let found = state.view.map({ Examination(state, $0).result }) ?? Self.ofLostView(state)
        else { return nil }
        self = found
    }

    private static func ofLostView(_ state: State) -> Diagnosis? {
        let former = state.formerMembers.sorted()
        let isJoining = state.roster.nodes.values.contains {
            $0.status.isPresent && $0.lineage != 0
        }
        guard !former.isEmpty, !isJoining else { return nil }
        let absent = former.filter { !state.roster.isPresent($0) }
        return Diagnosis(.viewLost, former, wanted: absent, .recover(former))
    }
}

/// Goes through the rows of `Diagnosis` for a node that has a view.
private struct Examination {
    private let state: Diagnosis.State
    private let view: View
    private let roster: StoreRoster
    private let listed: [NodeID]

    init(_ state: Diagnosis.State, _ view: View) {
        self.state = state
        self.view = view
        roster = state.roster
        listed = view.store?.replicas.map(\.node) ?? []
    }

    var result: Diagnosis? { ofVoters ?? ofAbsentStore ?? state.stall.map(ofStall) }

    // MARK: Voters

    private var ofVoters: Diagnosis? {
        func voters(_ isIncluded: (VoterID) -> Bool) -> [NodeID] {
            view.voters.members.filter(isIncluded).map(\.node)
        }
        let absent = voters { !roster.isPresent($0.node) }
        // A node that is back with another disk is another voter.
        let missing = voters { absent.contains($0.node) || roster.nodes[$0.node]?.disk != $0.disk }
        func isQuorum(with others: [NodeID] = [], without late: [NodeID] = []) -> Bool {
            view.voters.isQuorum {
                (!missing.contains($0.node) || others.contains($0.node)) && !late.contains($0.node)
            }
        }
        guard !state.seesMajority else {
            let late = voters {
                !missing.contains($0.node) && roster.nodes[$0.node]?.isDiskHung == true
            }
            guard !late.isEmpty, !isQuorum(without: late) else { return nil }
            let wanted = isQuorum(with: absent, without: late) ? absent : []
            return Diagnosis(.voterDisksHang, late, wanted: wanted, .repair(late))
        }
        guard !isQuorum() else { return Diagnosis(.votersMissing, missing, .wait) }
        let failed = voters {
            !$0.isVolatile && !absent.contains($0.node) && roster.nodes[$0.node]?.disk == 0
        }
        if !isQuorum(with: absent), isQuorum(with: absent + failed) {
            return Diagnosis(.voterDisksFail, failed, .repair(failed))
        }
        // A restart does not bring back a voter without a state directory.
        let durable = voters { absent.contains($0.node) && !$0.isVolatile }
        let wanted = isQuorum(with: durable) ? durable : absent
        return Diagnosis(.votersMissing, missing, wanted: wanted, .recover(missing))
    }

    // MARK: The store

    /// A node that is back without a state directory, or in another cluster, is absent too.
    private func isPresent(_ id: NodeID) -> Bool {
        guard let node = roster.nodes[id], node.status.isPresent else { return false }
        return !VoterID(node: id, disk: node.disk).isVolatile
            && (node.lineage == 0 || Lineage.areRelated(node.lineage, view.lineage))
    }

    private var disks: [NodeID] { listed + roster.disks(in: view).filter { !listed.contains($0) } }

    private var ofAbsentStore: Diagnosis? {
        guard !listed.isEmpty, !listed.contains(where: isPresent) else { return nil }
        let step: Diagnosis.Step = disks.contains(where: isPresent) ? .recover(listed) : .addDisk
        return Diagnosis(.replicasAbsent, listed, wanted: listed, step)
    }

    private func ofStall(_ stall: StoreStall) -> Diagnosis {
        let absent = stall.awaited.filter { !isPresent($0) }
        switch stall.phase {
        case .database: return Diagnosis(.database, Array(listed.prefix(1)), .wait)
        case .settling(let hasSource):
            let silent = stall.awaited.filter(isPresent)
            guard silent.isEmpty else { return ofFailed(silent, in: stall, wanted: absent) }
            guard hasSource else {
                if state.hasLeftDatabase { return Diagnosis(.leftDatabase, [listed[0]], .wait) }
                let others = roster.members(of: view).filter { !isPresent($0) }
                let wanted = absent + others.filter { !absent.contains($0) }
                return Diagnosis(
                    .dataLost, listed.filter(isPresent), wanted: wanted, .recover(listed))
            }
            if !absent.isEmpty {
                return Diagnosis(.newerDataAbsent, absent, wanted: absent, .forget(absent))
            }
        case .committing(let resynced):
            let working = listed.filter { isPresent($0) && !stall.failed.contains($0) }
            if !resynced.isEmpty, working.contains(listed[0]) {
                return Diagnosis(.resync, resynced, .wait)
            }
            let staying = roster.members(of: view)
            let gone = staying.filter { !isPresent($0) }
            if view.store?.minimum == 2, !gone.isEmpty, !working.isEmpty,
                roster.machineCount(of: staying.filter(isPresent)) < 3
            {
                let wanted = absent + gone.filter { !absent.contains($0) }
                return Diagnosis(.replicasAbsent, wanted, wanted: wanted, .forget(gone))
            }
        }
        let failed = stall.failed.filter(isPresent)
        guard failed.isEmpty else { return ofFailed(failed, in: stall, wanted: absent) }
        guard absent.isEmpty else {
            return Diagnosis(.replicasAbsent, absent, wanted: absent, .addDisk)
        }
        return Diagnosis(.change, [], .wait)
    }

    private func ofFailed(_ nodes: [NodeID], in stall: StoreStall, wanted: [NodeID]) -> Diagnosis {
        let unlinked = nodes.filter(stall.unlinked.contains)
        return unlinked.isEmpty
            ? Diagnosis(.disksFail, nodes, wanted: wanted, .repair(nodes))
            : Diagnosis(.disksUnlinked, unlinked, wanted: wanted, .repair(unlinked))
    }
}
