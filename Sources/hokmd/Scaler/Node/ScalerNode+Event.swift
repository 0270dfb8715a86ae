package import Core
package import Link

extension ScalerNode {
    /// An input of a `ScalerNode`.
    package enum Event: Sendable {
        /// The timer of `Effect.scheduleTick` fired, or the cluster changed.
        case tick
        case linkUp(NodeID)
        case linkDown(NodeID)
        /// A server sent its rooms and capacity over its link.
        case serverLoad(NodeReport.Load, of: NodeID)
        /// The metrics of another node. The other scalers receive them too.
        case report(NodeReport)
        /// The metrics of this node.
        case ownReport(NodeReport)
        case sharedState(ScalerMessage)
        case policyFile(PolicyChange)

        // Answers to effects.
        case saved(failure: String?)
        case audited(ScalerAction.ID, isWritten: Bool)
        case answered(ScalerAction.ID, ScalerAction.Answer)
        case listed([ListedInstance], request: UInt64, defaultVersion: String? = nil)
        case listFailed(String, request: UInt64)
        case checked(InstanceID, failure: String?)

        /// Decodes a frame from a server; nil for a type that scalers ignore.
        package init?(_ type: FrameType, _ payload: RawSpan, from server: NodeID) throws(WireError)
        {
            switch type {
            case .load: self = .serverLoad(try NodeReport.Load(decoding: payload), of: server)
            case .nodeReport: self = .report(try NodeReport(decoding: payload))
            case .scaler: self = .sharedState(try ScalerMessage(decoding: payload))
            default: return nil
            }
        }
    }
}
