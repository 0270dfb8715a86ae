internal import Core
internal import Gossip
internal import Rooms
internal import Simulation

/// How a run stores its rooms, and the times that its faults and its oracle depend on.
final class StorageConditions {
    /// The moments at which a fault is most likely to do harm.
    enum Moment: Equatable {
        case write, endOfHand, endOfRoom, restore
    }

    let durability: Durability
    var hasDisks = true
    /// How long an `fsync` takes.
    var syncTime: ClosedRange<Duration> = .zero ... .zero
    /// From when on the network and the disks work, and no process is suspended.
    var calmSince = Instant.never
    /// When a node last ended without a clean stop.
    var lastCrash = Instant.origin
    /// Set to nil when this moment has come.
    var awaited: Moment?

    init(_ durability: Durability) { self.durability = durability }

    func happened(_ moment: Moment) { if awaited == moment { awaited = nil } }
}
