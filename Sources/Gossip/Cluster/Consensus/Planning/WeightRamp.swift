internal import Core

/// Spreads a planned change of the servers over several views, so that a busy server moves only a few rooms at a
/// time (docs/decisions/rooms.md#planned-changes).
///
/// Each server announces about how many steps it needs (`Metadata.rampSteps`), and the highest number counts. A step is
/// smaller at a low weight, where the same change moves more rooms and the other servers are busiest. With four steps
/// and weights of 100, a new server gets the weights 13, 29, 49, 74 and 100. A draining server stays `serving` with
/// 62, 33 and 12, and only the fourth view lists it as `draining`.
///
/// No step is needed for safety. So a failed server leaves the view whatever its weight is.
struct WeightRamp {
    let evidence: Evidence
    let view: View
    let now: Instant

    /// Takes back the part of the planned change that later views will make.
    func limit(_ planned: inout [View.Server]) {
        let steps = UInt32(planned.map(announcedSteps).max() ?? 0)
        guard steps > 1, planned.contains(where: { $0.state == .serving }) else { return }
        // A weight only matters in relation to another server's weight.
        let owners = planned.count {
            $0.state == .serving || presentWeight(of: $0) > 0 && announcedSteps(of: $0) > 0
        }
        guard owners > 1 else { return }
        let isDue = now >= evidence.nextRampStep
        let largest = (view.servers + planned).map(\.weight).max() ?? 0
        for index in planned.indices {
            let server = planned[index]
            guard announcedSteps(of: server) > 0 else { continue }
            let present = presentWeight(of: server)
            let goal = server.state == .serving ? server.weight : 0
            let stride = (largest / 2 + present) / steps + 1
            let distance = isDue || present == 0 ? stride : 0
            let lowest = present - min(present, distance)
            let weight = min(max(goal, lowest), present + distance)
            guard weight > 0 else { continue }
            planned[index].state = .serving
            planned[index].weight = weight
        }
    }

    /// 0 if the server owns no room by the present view.
    private func presentWeight(of server: View.Server) -> UInt32 {
        guard let listed = view.server(server.id), listed.instance == server.instance,
            listed.state == .serving
        else { return 0 }
        return listed.weight
    }

    private func announcedSteps(of server: View.Server) -> UInt8 {
        min(evidence.member(server.id)?.metadata.rampSteps ?? 0, GossipLimits.rampStepsMax)
    }
}
