import Gateway
import Gossip
import Rooms
import StoreRuntime
import Synchronization

/// The parts that `GameService` has started. Only that service changes it, and reports and queries read it.
final class RunningGame: Sendable {
    struct Parts: Sendable {
        /// Nil if the node runs no rooms.
        var rooms: RoomsService?
        /// Nil if the node has no player port.
        var players: PlayersRuntime?
        /// Both are nil without a state directory.
        var store: StoreService?
        var importer: Importer?
    }

    enum Phase: Sendable {
        case starting
        case running(Parts)
        /// The node was told to stop, and its players are being disconnected.
        case stopping(Parts)
    }

    private let state = Mutex(Phase.starting)

    var phase: Phase {
        get { state.withLock { $0 } }
        set { state.withLock { $0 = newValue } }
    }

    /// Nil until they run.
    var parts: Parts? {
        switch phase {
        case .starting: nil
        case .running(let parts), .stopping(let parts): parts
        }
    }

    var store: StoreService? { parts?.store }
    var listener: PlayerListener? { parts?.players?.listener }

    /// The metrics of this node's rooms; nil if it runs none.
    var totals: RoomsTotals? {
        get async { try? await parts?.rooms?.totals().get() }
    }

    func importReport(in snapshot: ClusterSnapshot) -> ImportReport? {
        ImportReport(snapshot, obstacle: parts?.importer?.obstacle)
    }
}
