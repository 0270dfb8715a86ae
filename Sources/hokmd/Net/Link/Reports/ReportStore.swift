public import Core
package import Gossip
internal import Synchronization

/// Stores the latest report of each node, and passes reports to this node's scaler, if it has one.
///
/// The event loops that receive the reports write them once a second. Any thread may read them.
public final class ReportStore: Sendable {
    /// A message for this node's scaler.
    public enum ScalerInput: Equatable, Sendable {
        /// This node's own report, which the scaler must forward to other scalers.
        case ownReport(NodeReport)
        /// The report of another node. Other scalers receive it as well, so it must not be
        /// forwarded.
        case report(NodeReport)
        /// A message from another scaler.
        case scaler(ScalerMessage)
    }

    private struct State {
        var own: NodeReport?
        var hasCriticalAlarm = false
        var loads: [NodeID: (load: NodeReport.Load, at: ContinuousClock.Instant)] = [:]
        var statuses: [NodeID: (status: NodeReport.Status, at: ContinuousClock.Instant)] = [:]
        var scalerHandler: (@Sendable (ScalerInput) -> Void)?
        var weightHandler: (@Sendable (UInt32) -> Void)?
    }

    private let state = Mutex(State())

    /// Fetches from other nodes what their reports do not contain.
    package let queries = QueryService()

    public init() {}

    /// The latest report of this node.
    public var own: NodeReport? { state.withLock { $0.own } }

    /// Stores this node's new report and passes it to the scaler.
    public func storeOwn(_ report: NodeReport) {
        state.withLock { $0.own = report }
        sendToScaler(.ownReport(report))
    }

    /// Stores a server's load, and the statuses that the server forwarded with it.
    public func store(_ load: NodeReport.Load, of server: NodeID) {
        let now = ContinuousClock.now
        state.withLock { state in
            state.loads[server] = (load, now)
            for (node, status) in load.statuses { state.statuses[node] = (status, now) }
        }
    }

    /// Returns the server's latest load, unless it is older than `ageMax`.
    public func load(of server: NodeID, within ageMax: Duration? = nil) -> NodeReport.Load? {
        guard let (load, at) = state.withLock({ $0.loads[server] }) else { return nil }
        if let ageMax, ContinuousClock.now - at > ageMax { return nil }
        return load
    }

    /// The loads that are at most `ageMax` old, the newest first.
    public func loads(within ageMax: Duration) -> [NodeReport.Load] {
        let limit = ContinuousClock.now - ageMax
        let recent = state.withLock { $0.loads.values.filter { $0.at >= limit } }
        return recent.sorted { $0.at > $1.at }.map(\.load)
    }

    /// The latest status of a node of any mode.
    public func status(of node: NodeID) -> NodeReport.Status? {
        state.withLock { $0.statuses[node]?.status }
    }

    /// The absent servers whose end would let stored rooms continue.
    package func awaitedServers(in snapshot: ClusterSnapshot) -> Set<NodeID> {
        let statuses = snapshot.participants.map {
            $0.id == snapshot.own.id ? own?.status : status(of: $0.id)
        }
        return Set(statuses.flatMap { $0?.metrics?.awaitedServers ?? [] })
            .subtracting(snapshot.present.map(\.id))
    }

    /// The time since the latest status of a node arrived.
    public func age(of node: NodeID) -> Duration? {
        state.withLock { $0.statuses[node] }.map { ContinuousClock.now - $0.at }
    }

    /// Removes the reports of former members. Launched servers never reuse a name.
    ///
    /// - Parameter ageMin: newer reports stay, because one can arrive before gossip has the member.
    public func removeAll(olderThan ageMin: Duration, except members: Set<NodeID>) {
        let limit = ContinuousClock.now - ageMin
        state.withLock { state in
            state.loads = state.loads.filter { members.contains($0.key) || $0.value.at > limit }
            state.statuses = state.statuses.filter {
                members.contains($0.key) || $0.value.at > limit
            }
        }
    }

    /// Whether a critical alarm is active in the cluster. Optional work waits until it ends.
    public var hasCriticalAlarm: Bool {
        get { state.withLock { $0.hasCriticalAlarm } }
        set { state.withLock { $0.hasCriticalAlarm = newValue } }
    }

    // MARK: The scaler of this node

    public func sendToScaler(_ input: ScalerInput) { state.withLock { $0.scalerHandler }?(input) }

    /// Sets the function that receives the scaler's input, on any thread; `nil` removes it.
    public func onScalerInput(_ handler: (@Sendable (ScalerInput) -> Void)?) {
        state.withLock { $0.scalerHandler = handler }
    }

    /// Applies the weight that this node's scaler chose for the rooms of this node.
    public func setWeight(_ weight: UInt32) { state.withLock { $0.weightHandler }?(weight) }

    /// Sets the function that applies a new weight.
    public func onWeight(_ handler: @escaping @Sendable (UInt32) -> Void) {
        state.withLock { $0.weightHandler = handler }
    }
}
