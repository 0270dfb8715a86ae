/// A kind of group whose nodes may fail together, from the narrowest to the widest.
package enum FailureDomain: String, CaseIterable, Sendable {
    case machine, zone, region

    /// The name of a node's group of this kind; nil if the node announces none.
    package func name(of metadata: Metadata) -> String? {
        switch self {
        case .machine: metadata.machine.isEmpty ? nil : metadata.machine
        case .zone: metadata.location.zone.isEmpty ? nil : metadata.location.name
        case .region: metadata.region.isEmpty ? nil : metadata.region
        }
    }

    /// The number of groups that these members are in. A member that names none is a group of its own.
    package func count(among members: [Member]) -> Int {
        let names = members.compactMap { name(of: $0.metadata) }
        return Set(names).count + members.count - names.count
    }
}
