public import Core
public import Game

/// A `report` that states its reason.
public struct Complaint: Equatable, Sendable {
    /// The person whom it is about.
    public enum Target: Equatable, Sendable {
        case seat(Seat)
        case spectator(ticket: Int)
        /// - Parameter number: the person's number in the frames `people` and `spectators`.
        case person(number: UInt64)
    }

    /// The raw value is the `reason` in JSON.
    public enum Reason: String, CaseIterable, Sendable {
        case name, chat, cheating, stalling, other
    }

    public let target: Target
    public let reason: Reason

    public init(about target: Target, reason: Reason) {
        self.target = target
        self.reason = reason
    }

    /// Writes the binary form that nodes exchange.
    public func encode(into writer: inout WireWriter) {
        reason.write(to: &writer)
        switch target {
        case .seat(let seat):
            writer.byte(0)
            writer.byte(seat.rawValue)
        case .spectator(let ticket):
            writer.byte(1)
            writer.count(ticket)
        case .person(let number):
            writer.byte(2)
            writer.varint(number)
        }
    }

    /// Reads what ``encode(into:)`` wrote.
    public init(from reader: inout WireReader) throws(WireError) {
        reason = try Reason(from: &reader)
        switch try reader.count(max: 2) {
        case 0: target = .seat(try Seat(from: &reader))
        case 1:
            target = .spectator(ticket: try reader.count(max: RoomRequest.ticketRange.upperBound))
        default: target = .person(number: try reader.varint())
        }
    }
}

extension Complaint.Reason: WireValue {
    package func write(to writer: inout WireWriter) { writer.text(rawValue) }

    /// The reason of a later release counts as `other`.
    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self = Self(rawValue: try reader.next()) ?? .other
    }
}
