internal import Synchronization

/// Passes load reports within this node. The component that measures the node writes them, links
/// transmit them, and the node's scaler, if there is one, receives them.
public final class FigureBoard: Sendable {
    private struct State {
        var own: NodeFigures?
        var hear: (@Sendable (Word) -> Void)?
        var weigh: (@Sendable (UInt32) -> Void)?
    }

    /// A message for this node's scaler.
    public enum Word: Equatable, Sendable {
        /// This node's own report, which the scaler must forward to other scalers.
        case measured(NodeFigures)
        /// The report of another node. Other scalers receive it as well, so it must not be
        /// forwarded.
        case figures(NodeFigures)
        /// A message from another scaler.
        case scaler(ScalerMessage)
    }

    private let state = Mutex(State())

    public init() {}

    /// The latest report of this node.
    public var own: NodeFigures? { state.withLock { $0.own } }

    /// Stores this node's new report and passes it to the scaler.
    public func measured(_ figures: NodeFigures) {
        state.withLock { state in
            state.own = figures
            return state.hear
        }?(.measured(figures))
    }

    /// Passes on a message that arrived on a link.
    public func heard(_ word: Word) { state.withLock { $0.hear }?(word) }

    /// Sets the function that receives all messages, on any thread; `nil` removes it.
    public func onWord(_ body: (@Sendable (Word) -> Void)?) {
        state.withLock { $0.hear = body }
    }

    /// Sets the function that applies a new weight to the rooms of this node.
    public func onWeight(_ body: @escaping @Sendable (UInt32) -> Void) {
        state.withLock { $0.weigh = body }
    }

    /// Applies the weight that this node's scaler chose for its rooms.
    public func weigh(_ weight: UInt32) { state.withLock { $0.weigh }?(weight) }
}
