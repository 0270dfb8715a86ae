internal import Core
internal import Provisioners

/// Finds servers that no longer run although the view still contains them: gossip does not see
/// them, and the provisioner does not list them.
///
/// After a power failure a node would otherwise wait for all servers that it had launched. With a
/// view that version 0.1.0 stored, in which they have the majority, it would wait forever.
struct EndedServers: Equatable, Sendable {
    /// In how many consecutive lists each server was missing.
    private var absences: [InstanceID: Int] = [:]

    /// A single list may be incomplete, for instance while a process starts.
    private static let listsMin = 2
    /// The most names to try. They are tried from the newest on, since a view contains only a few
    /// of them.
    private static let namesMax: UInt64 = 10_000
    /// The lowest number to start from, for a scaler that has lost its state and with it the number
    /// of the last server.
    private static let serialMin: UInt64 = 1_000

    /// Whether another list is needed to confirm that a server is missing.
    var needsConfirmation: Bool { absences.values.contains { $0 < Self.listsMin } }

    /// Evaluates a list of the provisioner.
    ///
    /// - Parameters:
    ///   - missing: the nodes that the view contains and gossip does not see.
    ///   - serial: the number of the last server that was launched.
    /// - Returns: the servers that have certainly ended.
    mutating func update(
        _ listing: Listing, missing: Set<NodeID>, serial: UInt64, prefixes: [String]
    ) -> Set<NodeID> {
        let before = absences
        absences = [:]
        var ended: Set<NodeID> = []
        var left = missing.count
        var number = max(serial, Self.serialMin)
        let end = number - min(number, Self.namesMax)
        while left > 0, number > end {
            for id in prefixes.map({ InstanceID(serial: number, prefix: $0) }) {
                let node = NodeID(name: id.name)
                guard missing.contains(node) else { continue }
                left -= 1
                guard !listing.has(id) else { continue }
                let count = before[id, default: 0] + 1
                absences[id] = count
                if count >= Self.listsMin { ended.insert(node) }
            }
            number -= 1
        }
        return ended
    }
}
