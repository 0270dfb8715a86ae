package import Core
package import Link
package import Policy

extension ScalerNode {
    /// A task that a `ScalerNode` gives to its shell.
    package enum Effect: Equatable, Sendable {
        /// Replaces the timer that sends `Event.tick`.
        case scheduleTick(after: Duration)
        /// Makes the node's `status` available to other threads.
        case publishStatus
        case log(ScalerLogEntry)

        // The cluster.
        case send(FrameType, [UInt8], to: NodeID)
        case storeLoad(NodeReport.Load, of: NodeID)
        /// Sets the share of new rooms of the server in this process.
        case setOwnWeight(UInt32)
        /// Reports to gossip that a frame of this server has arrived.
        case confirmAlive(NodeID)
        /// Reports to gossip that these servers no longer run.
        case confirmEnded(Set<NodeID>)
        /// Broadcasts the order to drain.
        case drain(NodeID, ScalerAction)
        /// Removes a failed member from the cluster, as `hokmd forget` does.
        case forget(NodeID)
        /// Plays a synthetic match on a server. The shell answers with `Event.checked`.
        case check(InstanceID)

        // The provisioner.
        /// The shell answers with `Event.answered`.
        case launch(LaunchRequest, ScalerAction)
        /// The shell answers with `Event.answered`.
        case terminate(InstanceID, ScalerAction)
        /// The shell answers with `Event.listed` or `Event.listFailed`.
        case list(request: UInt64)
        case replaceProvisioner(ProvisionerPlan)

        // The disk.
        /// Writes an action to the audit log. The shell answers with `Event.audited`.
        case audit(ScalerAction)
        /// Replaces the saved state. The shell MUST answer with `Event.saved`: no action starts
        /// until then.
        case save([UInt8])
        case storeDecision(Decision)
        case storeMinute(MinuteRecord)
    }
}
