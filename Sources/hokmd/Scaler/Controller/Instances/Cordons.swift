internal import Core
internal import Gossip
internal import Provisioners

/// Asks the voters to cordon each server before the scaler ends it, and to lift the cordon afterwards. No view
/// admits a cordoned server.
///
/// A provisioner's call takes time, in which its server may start, restart or return from behind a cut. No
/// check before the call can show that. So the call waits for a view that keeps the server from getting rooms.
struct Cordons: Sendable {
    /// The cordons of the present view; nil while the views have the format of release 0.3.0.
    var present: CordonRequest?
    /// Since when each cordoned server has been missing from the roster.
    private var goneSince: [NodeID: Moment] = [:]
    private var last: (request: CordonRequest, at: Moment)?

    func contains(_ id: InstanceID) -> Bool {
        // Usually no server is cordoned, and the name need not be hashed.
        guard let present, !present.servers.isEmpty else { return false }
        return present.servers.contains(NodeID(name: id.name))
    }

    /// Views without cordons leave only a short wait for a server that may be joining.
    func allowEnd(of instance: Instance, at now: Moment) -> Bool {
        present == nil ? !instance.mayBeJoining(at: now) : contains(instance.id)
    }

    /// Requests a change if one is due. A cordon outlasts its server by the longest time of a call.
    mutating func update(for instances: [Instance], _ context: inout ScalerContext) {
        guard let present else { return }
        let now = context.now
        let settings = context.settings
        let existing = instances.filter { contains($0.id) }.map { NodeID(name: $0.id.name) }
        goneSince = present.servers.filter { !existing.contains($0) }.reduce(into: [:]) {
            $0[$1] = min(goneSince[$1] ?? now, now)
        }
        let kept = present.servers.filter { now - (goneSince[$0] ?? now) < settings.outcomeWithin }
        let added = instances.filter { $0.phase == .stopping && !contains($0.id) }
        let request = CordonRequest(
            view: present.view, servers: kept + added.map { NodeID(name: $0.id.name) })
        guard request != present else { return }
        if let last, last.request == request, (.zero..<settings.decideEvery).contains(now - last.at)
        {
            return
        }
        last = (request, now)
        context.effects.append(.cordon(request))
    }

    /// Another scaler may call the provisioner from now on, so the waits must begin again.
    mutating func stopActing() { goneSince = [:] }
}
