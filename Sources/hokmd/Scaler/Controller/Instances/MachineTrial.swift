internal import Calls
internal import Core
internal import Provisioners

/// One extra server, with which an operator proves the provisioner's settings.
///
/// It is an entry of the roster like any other, so the acting scaler deletes it whatever happens to the operator's
/// command. It counts towards no goal, and is drained as soon as it is ready.
enum MachineTrial: String, Sendable {
    case running, passed, cancelled

    static let reason = "an operator's trial"

    static func start(
        _ reconciler: Reconciler, _ roster: inout Roster, _ context: inout ScalerContext
    ) throws(AdminRefusal) -> ActionReport {
        guard reconciler.goal.policy.mode == .act else {
            throw .conflict(
                context.settings.isDryRun
                    ? "a dry run rents nothing, and neither does a copy from a backup; set dry-run: false, or see hokmd status"
                    : "the policy's mode is \(reconciler.goal.policy.mode.rawValue); set mode: act first"
            )
        }
        guard !reconciler.goal.isRollingOut else { throw .conflict("a rollout is running") }
        if let former = roster.trial {
            throw .conflict("\(former.id) of an earlier trial is not deleted yet")
        }
        guard roster.inventory.isFresh(context) else {
            let cause = roster.inventory.failure ?? "it does not answer"
            throw .unavailable("the provisioner lists no machines: \(cause)")
        }
        var instance = reconciler.newInstance(reason: reason, &roster, context)
        instance.trial = .running
        instance.isRetired = true
        roster.insert(instance, &context)
        return ActionReport("the scaler launches \(instance.id), and deletes it again")
    }

    static func cancel(_ roster: inout Roster, _ context: inout ScalerContext) -> ActionReport {
        guard let instance = roster.trial else { return ActionReport("no trial is running") }
        if instance.phase == .launching { roster.setTrial(.cancelled, &context) }
        return ActionReport("the scaler deletes \(instance.id)")
    }
}

/// The answer to `/v1/machines/trial`.
package struct TrialReport: CallAnswer, Codable, Equatable {
    /// What the machine has done last.
    package enum Step: String, Codable, CaseIterable, Sendable {
        case requested, created, invited, joined, ready
    }

    package struct Machine: Codable, Equatable, Sendable {
        package var name: String
        package var step: Step
        /// Why the scaler has given the machine up; nil while it starts, and after it was ready.
        package var failure: String?
        /// Why the last attempt to delete it has failed.
        package var deletionFailure: String?
    }

    /// Nil if no trial is running, or its machine is deleted.
    package var machine: Machine?
    /// The gossip addresses at which the machine must reach a scaler.
    package var scalers: [String]

    init(_ roster: Roster, _ cluster: ClusterState?) {
        scalers = cluster?.scalerAddresses.map(\.description) ?? []
        guard let instance = roster.trial else { return }
        let isGivenUp = instance.phase != .launching && instance.trial != .passed
        var deletionFailure: String?
        if case .failed(let reason) = roster.actions[.terminate, instance.id]?.outcome {
            let remedy = "; if it does not exist, run `hokmd forget \(instance.id)`"
            deletionFailure =
                reason + (roster.inventory.doubt(about: instance.id) == nil ? "" : remedy)
        }
        let wait =
            instance.phase == .lost
            ? "; it may have run rooms, so it is deleted only after 11 minutes" : ""
        machine = Machine(
            name: instance.id.name, step: Self.step(of: instance, in: roster),
            failure: isGivenUp ? instance.reason + wait : nil, deletionFailure: deletionFailure)
    }

    private static func step(of instance: Instance, in roster: Roster) -> Step {
        if instance.trial == .passed { return .ready }
        if instance.hasJoined { return .joined }
        if instance.hasUsedInvitation { return .invited }
        let hasFailed = roster.inventory.listing?.instances[instance.id]?.failure != nil
        let isListed = roster.inventory.everListed.contains(instance.id)
        return isListed && !hasFailed ? .created : .requested
    }
}
