import Policy

/// The latest list of the instances that exist at the provisioner.
struct Listing: Equatable, Sendable {
    /// When the list was requested. It may lack later changes.
    var requestedAt: Moment
    var instances: [InstanceID: ListedInstance]

    func has(_ id: InstanceID) -> Bool { instances[id] != nil }
}
