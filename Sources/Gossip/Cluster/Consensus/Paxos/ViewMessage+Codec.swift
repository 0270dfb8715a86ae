public import Core

extension ViewMessage {
    private enum Kind: UInt8 {
        case have = 0
        case chosen = 1
        case prepare = 2
        case promise = 3
        case accept = 4
        case accepted = 5
        case outbid = 6
        case disagree = 7
        case recover = 8
        case recoveryAnswer = 9
        case change = 10
        case prepareChange = 11
        case ended = 12
        case cordon = 13
        case configure = 14
    }

    public func encode() -> [UInt8] {
        var writer = WireWriter(reserving: 128)
        writer.fixed(lineage)
        switch body {
        case .have(let number):
            writer.byte(Kind.have.rawValue)
            writer.varint(number)
        case .chosen(let view):
            writer.byte(Kind.chosen.rawValue)
            view.encode(into: &writer)
        case .prepare(let ballot, let view):
            writer.byte(Kind.prepare.rawValue)
            Accepted(ballot: ballot, view: view).encode(into: &writer)
        case .promise(let number, let ballot, let accepted):
            writer.byte(Kind.promise.rawValue)
            writer.varint(number)
            ballot.encode(into: &writer)
            writer.byte(accepted == nil ? 0 : 1)
            accepted?.encode(into: &writer)
        case .accept(let ballot, let view):
            writer.byte(Kind.accept.rawValue)
            Accepted(ballot: ballot, view: view).encode(into: &writer)
        case .accepted(let number, let ballot):
            writer.byte(Kind.accepted.rawValue)
            writer.varint(number)
            ballot.encode(into: &writer)
        case .outbid(let number, let ballot, let higher):
            writer.byte(Kind.outbid.rawValue)
            writer.varint(number)
            ballot.encode(into: &writer)
            higher.encode(into: &writer)
        case .disagree(let number, let ballot):
            writer.byte(Kind.disagree.rawValue)
            writer.varint(number)
            ballot.encode(into: &writer)
        case .recover(let next, let number, let absent):
            writer.byte(Kind.recover.rawValue)
            writer.fixed(next)
            writer.varint(number)
            writer.nodes(absent)
        case .recoveryAnswer(let next, let agrees):
            writer.byte(Kind.recoveryAnswer.rawValue)
            writer.fixed(next)
            writer.byte(agrees ? 1 : 0)
        case .change(let change):
            writer.byte(Kind.change.rawValue)
            change.encode(into: &writer)
        case .prepareChange(let ballot, let view, let change):
            writer.byte(Kind.prepareChange.rawValue)
            Accepted(ballot: ballot, view: view).encode(into: &writer)
            change.encode(into: &writer)
        case .ended(let servers):
            writer.byte(Kind.ended.rawValue)
            servers.encode(into: &writer)
        case .cordon(let request):
            writer.byte(Kind.cordon.rawValue)
            writer.varint(request.view)
            writer.nodes(request.servers)
        case .configure(let request):
            writer.byte(Kind.configure.rawValue)
            writer.varint(request.view)
            request.stamp.encode(into: &writer)
        }
        return writer.bytes
    }

    /// Reads one message. `bytes` must contain nothing else.
    public init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        lineage = try reader.fixed()
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        switch kind {
        case .have: body = .have(try reader.varint())
        case .chosen: body = .chosen(try View(from: &reader))
        case .prepare:
            let proposal = try Accepted(from: &reader)
            body = .prepare(proposal.ballot, proposal.view)
        case .promise:
            let number = try reader.varint()
            let ballot = try Ballot(from: &reader)
            switch try reader.byte() {
            case 0: body = .promise(number: number, ballot, accepted: nil)
            case 1: body = .promise(number: number, ballot, accepted: try Accepted(from: &reader))
            default: throw .badValue
            }
        case .accept:
            let proposal = try Accepted(from: &reader)
            body = .accept(proposal.ballot, proposal.view)
        case .accepted:
            body = .accepted(number: try reader.varint(), try Ballot(from: &reader))
        case .outbid:
            body = .outbid(
                number: try reader.varint(), try Ballot(from: &reader),
                by: try Ballot(from: &reader))
        case .disagree:
            body = .disagree(number: try reader.varint(), try Ballot(from: &reader))
        case .recover:
            let next: UInt64 = try reader.fixed()
            let number = try reader.varint()
            let absent = try reader.nodes(
                max: GossipLimits.serversMax + GossipLimits.votersMax + StoreView.replicasMax)
            body = .recover(lineage: next, after: number, absent: absent)
        case .recoveryAnswer:
            let next: UInt64 = try reader.fixed()
            let answer = try reader.byte()
            guard answer <= 1 else { throw .badValue }
            body = .recoveryAnswer(lineage: next, agrees: answer == 1)
        case .change: body = .change(try StoreChange(from: &reader))
        case .prepareChange:
            let proposal = try Accepted(from: &reader)
            body = .prepareChange(proposal.ballot, proposal.view, try StoreChange(from: &reader))
        case .ended: body = .ended(try [StoreView.Departed](from: &reader))
        case .cordon:
            let view = try reader.varint()
            let servers = try reader.nodes(max: StoreView.cordonedMax)
            let request = CordonRequest(view: view, servers: servers)
            guard request.servers == servers else { throw .badValue }
            body = .cordon(request)
        case .configure:
            let view = try reader.varint()
            let stamp = try ConfigurationStamp(from: &reader)
            body = .configure(ConfigurationRequest(view: view, stamp: stamp))
        }
        try reader.finish()
    }
}

extension Ballot {
    public func encode(into writer: inout WireWriter) {
        writer.varint(round)
        writer.fixed(proposer.rawValue)
    }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        let round = try reader.varint()
        guard round < GossipLimits.countedMax else { throw .badValue }
        self.init(round: round, proposer: NodeID(rawValue: try reader.fixed()))
    }
}

extension Accepted {
    public func encode(into writer: inout WireWriter) {
        ballot.encode(into: &writer)
        view.encode(into: &writer)
    }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        self.init(ballot: try Ballot(from: &reader), view: try View(from: &reader))
    }
}
