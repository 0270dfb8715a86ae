internal import Calls

/// The cluster's configuration as one node has it. It contains no secret.
package struct ConfigurationReport: CallAnswer, Codable, Equatable {
    package struct Change: Codable, Equatable, Sendable {
        package var version: Int
        package var node: String
        package var at: String
        package var settings: [String]

        package init(version: Int, node: String, at: String, settings: [String]) {
            self.version = version
            self.node = node
            self.at = at
            self.settings = settings
        }
    }

    package struct Setting: Codable, Equatable, Sendable {
        package var name: String
        /// The cluster's value; nil if it has the default.
        package var cluster: String?
        /// The value in this machine's files; nil if they lack the setting.
        package var files: String?
        /// One of `same`, `follows`, `outdated`, `own` and `not in force`.
        package var state: String

        package init(name: String, cluster: String?, files: String?, state: String) {
            self.name = name
            self.cluster = cluster
            self.files = files
            self.state = state
        }
    }

    package var node: String
    /// The number of the version in force on this node; nil until it has one.
    package var version: Int?
    /// The latest comes first.
    package var changes: [Change] = []
    /// The options that the cluster or this machine sets, and the values of the policy in which they differ.
    package var settings: [Setting] = []
    /// The options whose new values this node uses only after a restart.
    package var awaitingRestart: [String] = []
    package var problems: [String] = []

    package init(node: String) { self.node = node }
}

/// The values of the cluster in which a machine's files differ.
package struct ConfigurationExport: CallAnswer, Codable, Equatable {
    package struct Option: Codable, Equatable, Sendable {
        package var name: String
        /// The option's text. It is nil for the default, and for an option that names a file.
        package var value: String?
        /// The content of that file, in URL-safe base64.
        package var content: String?

        package init(name: String, value: String?, content: String?) {
            self.name = name
            self.value = value
            self.content = content
        }
    }

    package var version: Int
    /// The absolute path of the node's configuration file, with which the values were compared.
    package var file: String?
    package var options: [Option] = []
    /// The policy file; nil if the machine has none, or the same.
    package var policy: String?
    /// The flags and variables that differ, which no file can change.
    package var flags: [String] = []
    /// The options that differ, and that belong with a secret which this node does not get.
    package var unavailable: [String] = []

    package init(version: Int) { self.version = version }
}
