internal import Core
internal import Game
internal import PlayerProtocol
internal import RoomMessages

/// A player's session as another process continues it. Its time limits begin anew there.
struct SavedSession {
    enum Place {
        case outside
        case queued(name: String, position: Int)
        case room(RoomMembership)
    }

    let id: SessionID
    var profile = ClientProfile()
    var signedName: String?
    var place = Place.outside
}

// A session is its ID and a number of parts. Each part has a tag and a length, so a reader skips the
// parts that it lacks, and the fields that a later release has appended to a part.
extension SavedSession {
    /// The raw values are the tags, so a new part goes at the end.
    enum Part: UInt8, CaseIterable { case profile, signedName, place, avoided }

    private enum Kind: UInt8 { case outside, queued, room }

    func encode(into writer: inout WireWriter) {
        writer.fixed(id.rawValue)
        let parts = Part.allCases.filter {
            $0 != .avoided || profile.user?.avoided.isEmpty == false
        }
        writer.count(parts.count)
        for part in parts {
            writer.byte(part.rawValue)
            writer.run { write(part, to: &$0) }
        }
    }

    init(from reader: inout WireReader) throws(WireError) {
        id = SessionID(try reader.fixed())
        for _ in 0..<(try reader.count(max: reader.remaining)) {
            let tag = try reader.byte()
            let bytes = try reader.bytes(max: reader.remaining)
            var fields = WireReader(bytes.span.bytes)
            if let part = Part(rawValue: tag) { try read(part, from: &fields) }
        }
    }

    private func write(_ part: Part, to writer: inout WireWriter) {
        switch (part, place) {
        case (.profile, _):
            profile.encode(into: &writer)
        case (.avoided, _): profile.user?.encodeAvoided(into: &writer)
        case (.signedName, _): writer.text(signedName ?? "")
        case (.place, .outside): writer.byte(Kind.outside.rawValue)
        case (.place, .queued(let name, let position)):
            writer.byte(Kind.queued.rawValue)
            writer.text(name)
            writer.count(position)
        case (.place, .room(let membership)):
            writer.byte(Kind.room.rawValue)
            membership.encode(into: &writer)
        }
    }

    private mutating func read(_ part: Part, from reader: inout WireReader) throws(WireError) {
        switch part {
        case .profile: profile = try ClientProfile(from: &reader)
        case .avoided: try profile.user?.readAvoided(from: &reader)
        case .signedName:
            let name = try reader.text(maxBytes: PlayerText.nameBytesMax)
            signedName = name.isEmpty ? nil : name
        case .place:
            switch Kind(rawValue: try reader.byte()) {
            case .outside: place = .outside
            case .queued:
                place = .queued(
                    name: try reader.text(maxBytes: PlayerText.nameBytesMax),
                    position: try reader.count(max: .max))
            case .room: place = .room(try RoomMembership(from: &reader))
            case nil: throw .badValue
            }
        }
    }
}

// A membership is stored as the frames with which it rejoins its room.
extension RoomMembership {
    fileprivate func encode(into writer: inout WireWriter) {
        let rejoin = Rejoin(viewer: viewer, roomInstance: roomInstance, version: version)
        GatewayFrame.attach(session, id: nil, room, .rejoin(rejoin), ClientProfile()).write(
            to: &writer)
        // The first flag makes release 0.5.0 ask for the whole protocol.
        writer.flags([true, pause.byRoom, pause.byRoute])
        writer.count(pending.inputs.count)
        for held in pending.inputs {
            let frame = GatewayFrame.input(
                session, id: held.id, room, index: held.index, held.input)
            frame.write(to: &writer)
        }
        writer.varint(pending.nextIndex)
    }

    fileprivate init(from reader: inout WireReader) throws(WireError) {
        guard
            case .attach(let session, _, let room, .rejoin(let rejoin), _) = try GatewayFrame(
                from: &reader)
        else { throw .badValue }
        let flags = try reader.flags(count: 3)
        var inputs: [PendingInputs.Input] = []
        for _ in 0..<(try reader.count(max: reader.remaining)) {
            guard
                case .input(session, let id, room, let index, let input) = try GatewayFrame(
                    from: &reader)
            else { throw .badValue }
            inputs.append(PendingInputs.Input(index: index, id: id, input: input))
        }
        let seat: Seat? = if case .seat(let seat) = rejoin.viewer { seat } else { nil }
        self.init(
            Attached(
                room: room, seat: seat, roomInstance: rejoin.roomInstance, version: rejoin.version),
            session: session, pending: PendingInputs(inputs, nextIndex: try reader.varint()))
        pause = PauseNotice(byRoom: flags[1], byRoute: flags[2])
    }
}
