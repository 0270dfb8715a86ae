package import ClusterModel

/// What a node's configuration file, flags and variables have for the cluster's settings, with the content of the
/// files that they name.
package struct LocalFiles: Equatable, Sendable {
    package var values = ClusterValues()
    package var contents: [ContentDigest: [UInt8]] = [:]
    /// The settings whose files have a mistake. `values` lacks them.
    package var invalid: Set<SettingKey> = []
    /// The parts about which the files tell nothing, such as the policy on a machine without a valid policy file.
    package var unstated: Set<Part> = []

    package init() {}

    package func states(_ part: Part) -> Bool { !unstated.contains(part) }

    package func hasMistake(in part: Part) -> Bool { invalid.contains { $0.part == part } }

    /// Adds the content of a file, and returns the value that names it.
    package mutating func add(_ bytes: [UInt8], isSecret: Bool) -> ClusterValue {
        let digest = ContentDigest(of: bytes)
        contents[digest] = bytes
        return isSecret ? .secret(digest) : .content(digest)
    }
}

/// The checks that need to understand the settings.
package protocol ConfigurationRules: Sendable {
    /// Checks a version as a whole, and returns why it is invalid.
    ///
    /// - Parameter contents: lacks the secrets that this node does not have.
    func mistake(
        in values: ClusterValues, changed: [SettingKey], contents: [ContentDigest: [UInt8]]
    ) -> String?

    /// Why the removal of a setting's line must not count as an edit; nil if it does.
    func objection(toRemoving key: SettingKey) -> String?

    /// Whether a content is a certificate for the same host names as another one.
    func renews(_ content: [UInt8], _ former: [UInt8]) -> Bool
}
