package import Policy

/// An instance in a provisioner's list.
package struct ListedInstance: Equatable, Sendable {
    package var id: InstanceID
    /// When it was launched, if the provisioner knows it.
    package var launchedAt: Moment?
    /// The version that it runs, if the provisioner knows it.
    package var version: String?

    package init(id: InstanceID, launchedAt: Moment? = nil, version: String? = nil) {
        self.id = id
        self.launchedAt = launchedAt
        self.version = version
    }
}
