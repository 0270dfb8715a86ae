internal import JSON
internal import Link
internal import Policy

/// Lets an operator select another policy than the file does. The selection is part of the shared
/// state, so it survives a takeover and a restart.
extension ScalerMachine {
    /// - Parameter parameters: `policy`, absent to return to the file; `until`, in milliseconds
    ///   since 1970; and `by`.
    mutating func switchPolicy(_ parameters: [String: String]) -> NodeAnswer {
        guard isActing else { return .refused(.unavailable, "this scaler is not the acting one") }
        let name = parameters["policy"] ?? filePolicy.active
        guard filePolicy.choosing(name) != nil else {
            let choices = filePolicy.choices.joined(separator: ", ")
            return .refused(.notFound, "no policy '\(name)'; there are: \(choices)")
        }
        let until = Moment(json: parameters["until"].flatMap { Int64($0) }.map(JSONValue.int))
        guard parameters["until"] == nil || until ?? now > now else {
            return .refused(.invalid, "until must be a time in the future")
        }
        var done = "\(name) decides, as the policy file selects"
        state.override = nil
        if name != filePolicy.active {
            state.override = PolicyOverride(
                policy: name, replaces: filePolicy.active, since: now, until: until,
                by: parameters["by"].map(Instance.bounded))
            done = "\(name) decides until \(until?.text ?? "the policy file changes")"
        }
        output.mustShare = true
        return .object(["done": .string(done)])
    }

    /// Ends an override that no longer applies, and passes the selected policy to the engine.
    mutating func applyOverride() {
        guard state.override != nil || isOverridden else { return }
        var selected = filePolicy
        if let override = state.override {
            if override.replaces == filePolicy.active, !override.hasExpired(at: now),
                let chosen = filePolicy.choosing(override.policy)
            {
                selected = chosen
            } else {
                state.override = nil
                output.mustShare = true
            }
        }
        isOverridden = state.override != nil
        if selected.active != policy.active { use(selected) }
    }
}
