internal import Core
internal import Gossip
internal import Rooms
internal import Simulation

/// The stores of all nodes, and the faults of a run as far as they excuse the loss of stored rooms.
final class Stores {
    /// The moments at which a power cut is most likely to do harm.
    enum Moment: CaseIterable { case write, endOfHand, endOfRoom, restore }

    let durability: Durability
    /// How long the `fsync` of a store takes.
    var syncTime: ClosedRange<Duration> = .zero ... .zero
    /// From when on the network and the disks work, and no process is suspended.
    var calmSince = Instant.never
    /// When a node last ended without a clean stop.
    private(set) var lastCrash = Instant.origin
    /// Set to nil when this moment has come.
    var awaited: Moment?
    private var stores: [NodeID: SimulatedStore] = [:]
    private var nodes: [Int: NodeID] = [:]

    /// The time in which a keeper that has started links to the servers.
    private static let linkTime = Duration.seconds(5)

    init(_ durability: Durability) { self.durability = durability }

    /// Nil if the node stores no rooms.
    func open(at node: SimulatedNode, now: Instant, seed: UInt64) -> SimulatedStore? {
        guard node.hasStateDirectory, durability != .off else { return nil }
        let store = stores[node.id] ?? SimulatedStore(of: node, syncTime: syncTime, seed: seed)
        (stores[node.id], nodes[node.index]) = (store, node.id)
        store.open(now: now)
        return store
    }

    func close(at index: Int, isCrash: Bool, now: Instant) {
        nodes[index].flatMap { stores[$0] }?.close()
        if isCrash { lastCrash = now }
    }

    func happened(_ moment: Moment) { if awaited == moment { awaited = nil } }

    subscript(node: NodeID) -> SimulatedStore? { stores[node] }

    /// Nil if the store has lost these contents.
    func store(with contents: SimulatedStore.Contents) -> SimulatedStore? {
        nodes[contents.node].flatMap { stores[$0] }.flatMap { $0.contents == contents ? $0 : nil }
    }

    /// The stores of voters that no fault keeps from being linked to every server.
    func withinReach(in view: View?, now: Instant) -> [SimulatedStore.Contents] {
        guard calmSince <= now else { return [] }
        return (view?.voters.members ?? []).compactMap { voter in
            guard let store = stores[voter.node], store.keptSince != .never,
                store.keptSince.advanced(by: Self.linkTime) <= now
            else { return nil }
            return store.contents
        }
    }
}
