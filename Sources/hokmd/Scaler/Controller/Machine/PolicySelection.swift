internal import Calls
internal import Core
internal import JSON
internal import Policy
internal import YAML

/// Selects the policy that decides: the one that the file selects, or an operator's choice.
struct PolicySelection: Sendable {
    private(set) var file: ScalingPolicy
    /// Part of the shared state, so it survives a takeover and a restart.
    var override: PolicyOverride?
    /// Whether the last call of `update` selected the override.
    private(set) var isOverridden = false

    init(file: ScalingPolicy) { self.file = file }

    /// Stores the file's new content, and returns the policy that decides now.
    mutating func reload(_ policy: ScalingPolicy, _ context: inout ScalerContext) -> ScalingPolicy {
        // A reload of an unchanged file, as after the renewal of a certificate, is no edit.
        if policy != file, override != nil {
            override = nil
            context.mustShare = true
        }
        file = policy
        return override.flatMap { policy.choosing($0.policy) } ?? policy
    }

    /// Carries out an operator's command. It takes effect with the next call of `update`.
    mutating func select(_ command: SelectPolicy, _ context: inout ScalerContext)
        throws(AdminRefusal) -> ActionReport
    {
        let name = command.policy ?? file.active
        let now = context.now
        do { try file.requireUsable(name) } catch { throw AdminRefusal(.invalid, "\(error)") }
        guard file.choosing(name) != nil else {
            let choices = file.choices.joined(separator: ", ")
            throw AdminRefusal(.notFound, "no policy '\(name)'; there are: \(choices)")
        }
        let until = Moment(json: command.untilMilliseconds.map(JSONValue.int))
        let endsLater = until.map { $0 > now } ?? false
        guard command.untilMilliseconds == nil || endsLater else {
            throw AdminRefusal(.invalid, "until must be a time in the future")
        }
        var done = "\(name) decides, as the policy file selects"
        override = nil
        if name != file.active {
            override = PolicyOverride(
                policy: name, replaces: file.active, since: now, until: until,
                by: command.by.map(Instance.bounded))
            done = "\(name) decides until \(until?.text ?? "the policy file changes")"
        }
        context.mustShare = true
        return ActionReport(done)
    }

    /// Ends an override that no longer applies.
    ///
    /// - Returns: the policy that decides now; nil if there neither is nor was an override.
    mutating func update(_ context: inout ScalerContext) -> ScalingPolicy? {
        defer { isOverridden = override != nil }
        guard let choice = override else { return isOverridden ? file : nil }
        if choice.replaces == file.active, !choice.hasExpired(at: context.now),
            let chosen = file.choosing(choice.policy)
        {
            return chosen
        }
        override = nil
        context.mustShare = true
        return file
    }
}
