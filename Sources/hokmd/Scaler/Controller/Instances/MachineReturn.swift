internal import Calls
internal import Core
internal import Policy
internal import Provisioners

/// Gives launched machines back on an operator's command.
///
/// While the policy acts, a returned machine only stops counting, so `Reconciler` replaces it if it is needed. With
/// `mode: off` there is no replacement, so it is drained only while the other nodes have seats for all players.
enum MachineReturn {
    static let reason = "an operator has given it back"

    /// Returns the machines that a command names, if the scaler may give them back.
    static func machines(of command: ReturnMachines, in scaler: ScalerMachine) throws(AdminRefusal)
        -> [InstanceID]
    {
        let mode = scaler.policy.mode
        let settings = scaler.context.settings
        guard !settings.isCopy else {
            throw .conflict("this cluster is a copy, and the machines are those of its original")
        }
        guard !settings.isDryRun, mode != .dryRun else {
            throw .conflict(
                "a dry run deletes nothing; set `mode: off` in the policy and `dry-run: false`, and try again"
            )
        }
        let all = scaler.instances.map(\.id)
        let named = command.ids
        let unlisted = scaler.unlisted.filter { named?.contains($0) ?? true }
        guard unlisted.isEmpty else { throw .conflict(ScalerAlarmWatch.text(ofUnlisted: unlisted)) }
        if let unknown = named?.first(where: { !all.contains($0) }) {
            throw AdminRefusal(.notFound, "\(unknown) is no rented machine; see hokmd machines")
        }
        guard mode == .act else {
            let ids = named ?? all
            try requireSeats(without: ids, scaler.planner, scaler.roster)
            try requireSeats(without: ids, scaler.balancers.planner, scaler.balancers.roster)
            return ids
        }
        guard let named else {
            throw .conflict("the policy would rent machines again; set `mode: off` in it first")
        }
        return named
    }

    static func report(of ids: [InstanceID], mode: ScalingPolicy.Mode) -> ActionReport {
        guard !ids.isEmpty else { return "no machine is rented" }
        let order = "the scaler drains and deletes \(ids.map(\.name).joined(separator: ", "))"
        return ActionReport(
            mode == .act ? "\(order), after it has rented what the policy then needs" : order)
    }

    /// Drains and ends the returned machines of one tier, and that of a trial, while the policy's mode is `off`.
    static func advance(
        _ planner: Planner, _ roster: inout Roster, isUnused: (String) -> Bool = { _ in true },
        _ context: inout ScalerContext
    ) {
        let policy = planner.engine.policy
        guard policy.mode == .off, !context.settings.isDryRun, roster.inventory.isFresh(context),
            roster.instances.contains(where: \.isExempt)
        else { return }
        if obstacle(without: [], planner, roster) == nil {
            let returned = roster.ready.filter {
                $0.isReturned && roster.inventory.absences[$0.id] == nil
            }
            roster.drain(returned.count, among: returned, reason, policy, &context)
        }
        roster.advanceActions(surplus: 0, where: \.isExempt, isUnused: isUnused, &context)
    }

    private static func requireSeats(
        without ids: [InstanceID], _ planner: Planner, _ roster: Roster
    ) throws(AdminRefusal) {
        guard roster.ready.contains(where: { ids.contains($0.id) }),
            let obstacle = obstacle(without: ids, planner, roster)
        else { return }
        throw .conflict(obstacle)
    }

    /// Why a tier can't do without these machines and those that are already leaving.
    private static func obstacle(without ids: [InstanceID], _ planner: Planner, _ roster: Roster)
        -> String?
    {
        let leaving = roster.instances.filter {
            $0.isReturned || !$0.isPlanned || ids.contains($0.id)
        }
        let seats = planner.seats(in: roster, without: leaving.map(\.id.name))
        let tier = planner.engine.policy.tier == .server ? "server" : "balancer"
        guard seats > 0 else { return "no \(tier) would remain; start one of your own first" }
        guard let players = planner.players else { return "the \(tier)s have reported no load yet" }
        guard players > seats else { return nil }
        return "the other \(tier)s have seats for \(Int(seats)) of the \(Int(players)) players"
    }
}
