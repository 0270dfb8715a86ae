/// Why a node's files and the values in force on it are not as an operator would expect. Each raises an alarm.
package enum ConfigurationProblem: Equatable, Sendable {
    /// What keeps a valid change from coming into force.
    package enum Obstacle: Equatable, Sendable {
        case noQuorum
        /// These members have a release that does not follow the configuration.
        case olderNodes([String])
        /// Too few nodes have stored the change.
        case notStored
        /// The voters have the request, and have not chosen a view for it.
        case notAgreed
        /// No member has sent this node the version that the view names, or one of its files.
        case missing
    }

    /// The node is new, and has other values of its own. It does not serve.
    case disputed([SettingKey])
    /// The node still uses other values, which it had before its upgrade.
    case kept([SettingKey])
    /// The version with these edits would be invalid.
    case refused([SettingKey], reason: String)
    /// The edits belong together with a file that has a mistake.
    case heldBack([SettingKey], by: [SettingKey])
    /// Another change of these settings came into force that the node did not have when it saw the edits.
    case overtaken([SettingKey], in: [SettingKey])
    case waiting([SettingKey], Obstacle)
    /// The node lacks the version in force. The keys are those of the missing files, if it has the rest.
    case missing([SettingKey])

    /// The settings of the machine's files that are not in force.
    package var keys: [SettingKey] {
        switch self {
        case .disputed(let keys), .kept(let keys), .refused(let keys, _), .heldBack(let keys, _),
            .overtaken(let keys, _), .waiting(let keys, _):
            keys
        case .missing: []
        }
    }

    /// The settings that `hokmd config push` gives to the cluster.
    var undecided: [SettingKey] {
        switch self {
        case .disputed, .kept, .overtaken: keys
        case .refused, .heldBack, .waiting, .missing: []
        }
    }
}
