/// An operator's command that changes the configuration.
package enum ConfigurationCommand: Equatable, Sendable {
    /// Gives the cluster this machine's values of these settings. Without any, these are the settings about which
    /// an alarm asks the operator to choose. A key stands for its whole part if that is the policy or offered.
    case push([SettingKey])
    /// Returns to the values of the version with this number; nil for the previous one.
    case revert(Int?)

    /// Why a command has changed nothing.
    package enum Refusal: Error, Equatable, Sendable {
        case invalid(String)
        case unknownVersion(oldest: Int, latest: Int)
        /// The machine's files have a mistake in these settings, or do not have their part.
        case unusable([SettingKey])
        /// If `mayFollow`, the voters have the request, and a view may still put it in force.
        case timedOut(ConfigurationProblem.Obstacle, mayFollow: Bool)
        case busy
    }

    /// The number of the version in force, and the settings that the command has changed.
    package struct Outcome: Equatable, Sendable {
        package let number: Int
        package let keys: [SettingKey]
    }

    /// The values that the command asks for.
    func values(
        after version: ConfigurationVersion, files: LocalFiles, undecided: [SettingKey],
        judge: VersionJudge
    ) throws(Refusal) -> ClusterValues {
        var values = version.values
        switch self {
        case .revert(let number):
            guard let earlier = version.values(of: number ?? version.number - 1) else {
                let oldest = max(1, (version.changes.first?.number ?? 1) - 1)
                throw .unknownVersion(oldest: oldest, latest: version.number)
            }
            values = earlier
        case .push(let named):
            let keys = named.isEmpty ? undecided : named
            let unusable = keys.filter { !files.states($0.part) || files.hasMistake(in: $0.part) }
            guard unusable.isEmpty else { throw .unusable(unusable) }
            for key in keys {
                let whole = files.values[key.part].keys(differingFrom: values[key.part])
                values.take(key.part.isIndivisible ? whole : [key], from: files.values)
            }
        }
        let changed = values.keys(differingFrom: version.values)
        if !changed.isEmpty, let mistake = judge.mistake(in: values, changed: changed) {
            throw .invalid(mistake)
        }
        return values
    }
}
