internal import Core

extension StoreView {
    func encode(into writer: inout WireWriter) {
        replicas.encode(into: &writer)
        writer.count(minimum)
        departed.encode(into: &writer)
        writer.varint(floor.view)
        writer.varint(floor.number)
        writer.count(hasHadTwoDisks ? 1 : 0)
        writer.byte(phase.rawValue)
        writer.count(serverChanges.count)
        for number in serverChanges { writer.varint(number) }
        writer.count(stopping.count)
        for id in stopping { writer.fixed(id.rawValue) }
        guard !unlisted.isEmpty else { return }
        writer.count(unlisted.count)
        for id in unlisted { writer.fixed(id.rawValue) }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader, hasUnlisted: Bool) throws(WireError) {
        replicas = try [Replica](from: &reader)
        minimum = try reader.count(max: Self.minimumMax)
        departed = try [Departed](from: &reader)
        floor = try StoreView.Floor(view: reader.varint(), number: reader.varint())
        hasHadTwoDisks = try reader.count(max: 1) == 1
        guard let phase = StorePhase(rawValue: try reader.byte()) else { throw .badValue }
        self.phase = phase
        for _ in 0..<(try reader.count(max: Self.serverChangesMax)) {
            serverChanges.append(try reader.varint())
        }
        for _ in 0..<(try reader.count(max: GossipLimits.serversMax)) {
            stopping.append(NodeID(rawValue: try reader.fixed()))
        }
        for _ in 0..<(hasUnlisted ? try reader.count(max: Self.unlistedMax) : 0) {
            unlisted.append(NodeID(rawValue: try reader.fixed()))
        }
        guard isWellFormed, hasUnlisted != unlisted.isEmpty else { throw .badValue }
    }
}

extension ReplicaRequest {
    func encode(into writer: inout WireWriter) {
        writer.varint(view)
        replicas.encode(into: &writer)
        writer.count(minimum)
        writer.varint(floor.view)
        writer.varint(floor.number)
        writer.count(endsMigration ? 1 : 0)
        writer.count(learners.count)
        for id in learners { writer.fixed(id.rawValue) }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        view = try reader.varint()
        replicas = try [StoreView.Replica](from: &reader)
        minimum = try reader.count(max: StoreView.minimumMax)
        floor = try StoreView.Floor(view: reader.varint(), number: reader.varint())
        endsMigration = try reader.count(max: 1) == 1
        for _ in 0..<(try reader.count(max: StoreView.replicasMax)) {
            learners.append(NodeID(rawValue: try reader.fixed()))
        }
        guard isWellFormed else { throw .badValue }
    }
}

extension [StoreView.Replica] {
    fileprivate func encode(into writer: inout WireWriter) {
        writer.count(count)
        for replica in self {
            writer.fixed(replica.node.rawValue)
            writer.varint(replica.instance)
            writer.byte(replica.state.rawValue)
        }
    }

    @_lifetime(reader: copy reader)
    fileprivate init(from reader: inout WireReader) throws(WireError) {
        self = []
        for _ in 0..<(try reader.count(max: StoreView.replicasMax)) {
            let node = NodeID(rawValue: try reader.fixed())
            let instance = try reader.varint()
            guard let state = Element.State(rawValue: try reader.byte()) else { throw .badValue }
            append(Element(node: node, instance: instance, state: state))
        }
    }
}

extension [StoreView.Departed] {
    func encode(into writer: inout WireWriter) {
        writer.count(count)
        for server in self {
            writer.fixed(server.node.rawValue)
            writer.varint(server.instance)
        }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        self = []
        for _ in 0..<(try reader.count(max: StoreView.departedMax)) {
            let node = NodeID(rawValue: try reader.fixed())
            append(Element(node: node, instance: try reader.varint()))
        }
    }
}

extension StoreChange {
    private enum Kind: UInt8 {
        case replicas = 0
        case recovery = 1
    }

    func encode(into writer: inout WireWriter) {
        switch self {
        case .replicas(let request):
            writer.byte(Kind.replicas.rawValue)
            request.encode(into: &writer)
        case .recovery(let view, let lost):
            writer.byte(Kind.recovery.rawValue)
            writer.varint(view)
            writer.count(lost.count)
            for id in lost.sorted() { writer.fixed(id.rawValue) }
        }
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        switch kind {
        case .replicas: self = .replicas(try ReplicaRequest(from: &reader))
        case .recovery:
            let view = try reader.varint()
            var lost: [NodeID] = []
            for _ in 0..<(try reader.count(max: GossipLimits.membersMax)) {
                let id = NodeID(rawValue: try reader.fixed())
                if let last = lost.last, id <= last { throw .badValue }
                lost.append(id)
            }
            self = .recovery(view: view, lost: Set(lost))
        }
    }
}
