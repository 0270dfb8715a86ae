/// The frames on their way between servers and the gateway, with a queue for each direction.
struct ConnectionQueues {
    private var queues: [ClusterStage.Connection: [ClusterStage.Envelope]] = [:]
    /// Directions with frames in their queue, in order. Read before every delivery.
    private(set) var busy: [ClusterStage.Connection] = []

    subscript(connection: ClusterStage.Connection) -> [ClusterStage.Envelope] {
        queues[connection] ?? []
    }

    mutating func append(_ envelope: ClusterStage.Envelope, on connection: ClusterStage.Connection)
    {
        queues[connection, default: []].append(envelope)
        guard !busy.contains(connection) else { return }
        busy.insert(connection, at: busy.firstIndex { connection < $0 } ?? busy.endIndex)
    }

    mutating func removeFirst(on connection: ClusterStage.Connection) -> ClusterStage.Envelope? {
        guard let envelope = queues[connection]?.removeFirst() else { return nil }
        if queues[connection]?.isEmpty == true { removeAll(on: connection) }
        return envelope
    }

    mutating func removeAll(on connection: ClusterStage.Connection) {
        guard queues.removeValue(forKey: connection) != nil else { return }
        busy.removeAll { $0 == connection }
    }
}
