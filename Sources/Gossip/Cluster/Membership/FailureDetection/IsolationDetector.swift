internal import Core

/// Detects that this node, and not the members that it probes, is cut off from the cluster.
struct IsolationDetector: Sendable {
    private(set) var isIsolated = false
    private(set) var lastAck: Instant
    /// The number of probes that failed without any answer since the last ack.
    private var silentProbes = 0
    private var sendErrors = 0
    private var firstSendError = Instant.origin
    /// Whether the current view has no server or voter other than this node.
    var isOnlyNodeInView = false

    init(now: Instant) { lastAck = now }

    /// Whether this node will consider itself isolated if no ack arrives in time.
    func isSuspected(among presentCount: Int) -> Bool {
        !isIsolated && silentProbes >= 2 && presentCount >= 4
    }

    mutating func recordAck(node: inout MembershipState) {
        lastAck = node.now
        endIsolation(node: &node)
    }

    private mutating func endIsolation(node: inout MembershipState) {
        silentProbes = 0
        sendErrors = 0
        guard isIsolated else { return }
        isIsolated = false
        node.emit(.isolated(false))
    }

    mutating func recordSilentProbe() { silentProbes += 1 }

    mutating func recordSendError(now: Instant) {
        if sendErrors == 0 { firstSendError = now }
        sendErrors += 1
    }

    /// Ignores a time in which this process was suspended and could receive no ack.
    mutating func discount(_ lateness: Duration) {
        lastAck = lastAck.advanced(by: lateness)
        silentProbes = 0
    }

    mutating func updateIsolation(node: inout MembershipState) {
        // This node is the whole cluster, so no ack can arrive. As an isolated node it would never
        // be ready again, and its scaler would launch no servers.
        if isIsolated, isOnlyNodeInView, node.table.presentCount == 1 { endIsolation(node: &node) }
        guard !isIsolated, node.table.presentCount > 1 else { return }
        let sinceAck = lastAck.duration(to: node.now)
        // There are two signs of isolation. Either sending fails repeatedly and no ack arrives, or
        // enough probed members are silent that the fault is probably this node's. In a cluster of
        // three or fewer, the second sign is not conclusive.
        let cannotSend =
            sendErrors >= 3 && sinceAck >= node.timing.isolation / 2
            && firstSendError.duration(to: node.now) >= node.timing.isolation / 4
        let isUnanswered =
            isSuspected(among: node.table.presentCount) && sinceAck >= node.timing.isolation
        guard cannotSend || isUnanswered else { return }
        isIsolated = true
        node.emit(.isolated(true))
    }
}
