public import Core

/// A rearrangement of a table: a permutation of its seats.
public struct SeatOrder: Hashable, Sendable {
    /// Entry i is the old seat of the occupant who moves to seat i.
    public let oldSeats: [Seat]

    /// - Returns: `nil` unless each seat of a table of that size appears once.
    public init?(_ indices: [Int]) {
        guard indices.count <= Seat.all.count, indices.sorted() == Array(indices.indices) else {
            return nil
        }
        oldSeats = indices.map { Seat.all[$0] }
    }

    public init(swapping first: Seat, _ second: Seat, among seats: [Seat]) {
        oldSeats = seats.map { $0 == first ? second : $0 == second ? first : $0 }
    }

    /// The occupants whose seats change.
    public var moves: [(from: Seat, to: Seat)] {
        zip(oldSeats, Seat.all).filter { $0 != $1 }.map { (from: $0, to: $1) }
    }

    /// Moves values that are stored by seat.
    public func rearrange<Value>(_ values: inout InlineArray<4, Value>) {
        let old = values
        for (from, to) in moves { values[to.index] = old[from.index] }
    }

    public func encode(into writer: inout WireWriter) { writer.bytes(oldSeats.map(\.rawValue)) }

    public init(from reader: inout WireReader) throws(WireError) {
        guard let order = Self(try reader.bytes(max: Seat.all.count).map { Int($0) }) else {
            throw .badValue
        }
        self = order
    }
}
