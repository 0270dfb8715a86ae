public import Core
public import Game

/// A message from a player or a spectator that is about the table, and not a move or chat.
///
/// A later release may add cases.
public enum RoomRequest: Equatable, Sendable {
    /// A spectator must send a name, and a player must send a seat.
    case sit(Seat?, name: String?, picture: UInt8)
    case arrange(SeatOrder)
    case remove(Seat)
    case options(TableOptions)
    case start
    case again(isReady: Bool)
    case back
    case replay(hand: Int)
    case report(Seat)
    /// From the gateway: the socket is open, but the client answers no ping.
    case silent
    /// From the gateway: the client that was silent has sent something.
    case heard
    case admit(ticket: Int)
    /// `false` withdraws the offers of the sender's team.
    case concede(Bool)
    case claim
    case drawPartners
    case strength(BotStrength)
    case reportSpectator(ticket: Int)
    /// - Parameter number: the person's number in the frames `people` and `spectators`.
    case reportPerson(number: UInt64)
    /// A text for the other players' clients at a friends' table.
    case share(String)
    /// Takes the place of the other reports if the client states a reason.
    case complain(Complaint)
    /// From a gateway of a later release. The room refuses it, and the link stays up.
    case unknown(tag: UInt8, fields: [UInt8])

    public static let ticketRange = 0...(1 << 30) - 1
    /// The longest text of a `share`. No client's message is longer.
    package static let sharedBytesMax = 4_096
}

// Between nodes a request is its tag, the length of its fields, and the fields.
extension RoomRequest {
    /// The raw values are sent, so a new tag goes at the end.
    enum Tag: UInt8 {
        case sit, arrange, remove, options, start, again, back, replay, report, silent
        case admit, concede, claim, drawPartners, strength, reportSpectator, heard, reportPerson
        case share, complain

        /// The oldest requests are sent without their length.
        var hasLength: Bool { rawValue > Self.silent.rawValue }
    }

    public func encode(into writer: inout WireWriter) {
        func write(_ tag: Tag, _ fields: (inout WireWriter) -> Void = { _ in }) {
            writer.byte(tag.rawValue)
            if tag.hasLength { writer.run(fields) } else { fields(&writer) }
        }
        switch self {
        case .sit(let seat, let name, let picture):
            write(.sit) {
                $0.flags([seat != nil, name != nil])
                if let seat { $0.byte(seat.rawValue) }
                if let name { $0.text(name) }
                $0.byte(picture)
            }
        case .arrange(let order): write(.arrange, order.encode)
        case .remove(let seat): write(.remove) { $0.byte(seat.rawValue) }
        case .options(let options): write(.options, options.encodeWhole)
        case .start: write(.start)
        case .again(let isReady): write(.again) { $0.flags([isReady]) }
        case .back: write(.back)
        case .replay(let hand): write(.replay) { $0.count(hand) }
        case .report(let seat): write(.report) { $0.byte(seat.rawValue) }
        case .silent: write(.silent)
        case .heard: write(.heard)
        case .admit(let ticket): write(.admit) { $0.count(ticket) }
        case .concede(let agrees): write(.concede) { $0.flags([agrees]) }
        case .claim: write(.claim)
        case .drawPartners: write(.drawPartners)
        case .strength(let strength): write(.strength) { $0.text(strength.rawValue) }
        case .reportSpectator(let ticket): write(.reportSpectator) { $0.count(ticket) }
        case .reportPerson(let number): write(.reportPerson) { $0.varint(number) }
        case .share(let text): write(.share) { $0.text(text) }
        case .complain(let complaint): write(.complain, complaint.encode)
        case .unknown(let tag, let fields):
            writer.byte(tag)
            writer.bytes(fields)
        }
    }

    public init(from reader: inout WireReader) throws(WireError) {
        let byte = try reader.byte()
        if let tag = Tag(rawValue: byte), !tag.hasLength {
            self = try Self.read(tag, from: &reader)
            return
        }
        let bytes = try reader.bytes(max: reader.remaining)
        var fields = WireReader(bytes.span.bytes)
        // A later release may also have added a field or a value, which changes the meaning.
        self = .unknown(tag: byte, fields: bytes)
        guard let tag = Tag(rawValue: byte), let known = try? Self.read(tag, from: &fields) else {
            return
        }
        if fields.remaining == 0 { self = known }
    }

    private static func read(_ tag: Tag, from reader: inout WireReader) throws(WireError) -> Self {
        switch tag {
        case .sit:
            let has = try reader.flags(count: 2)
            return .sit(
                has[0] ? try Seat(from: &reader) : nil,
                name: has[1] ? try reader.text(maxBytes: PlayerText.nameBytesMax) : nil,
                picture: try reader.picture())
        case .arrange: return .arrange(try SeatOrder(from: &reader))
        case .remove: return .remove(try Seat(from: &reader))
        case .options: return .options(try TableOptions(whole: &reader))
        case .start: return .start
        case .again: return .again(isReady: try reader.flags(count: 1)[0])
        case .back: return .back
        case .replay: return .replay(hand: try reader.count(max: Int(Int32.max)))
        case .report: return .report(try Seat(from: &reader))
        case .silent: return .silent
        case .heard: return .heard
        case .admit: return .admit(ticket: try reader.count(max: ticketRange.upperBound))
        case .concede: return .concede(try reader.flags(count: 1)[0])
        case .claim: return .claim
        case .drawPartners: return .drawPartners
        case .strength:
            let name = try reader.text(maxBytes: reader.remaining)
            guard let strength = BotStrength(rawValue: name) else { throw .badValue }
            return .strength(strength)
        case .reportSpectator:
            return .reportSpectator(ticket: try reader.count(max: ticketRange.upperBound))
        case .reportPerson: return .reportPerson(number: try reader.varint())
        case .complain: return .complain(try Complaint(from: &reader))
        case .share: return .share(try reader.text(maxBytes: sharedBytesMax))
        }
    }
}
