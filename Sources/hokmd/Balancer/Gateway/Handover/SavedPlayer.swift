package import Core
internal import Game
internal import Sockets

/// A WebSocket connection as another process of the same machine continues it.
package struct SavedPlayer: Sendable {
    let socket: SocketState
    /// The client's address, which a proxy may have named; `nil` if it is not limited.
    let address: Address?
    /// Kept so that the pings stay spread over time. Both processes read the same clock.
    let nextPing: Instant
    /// The WebSocket frames of a message that has arrived in part.
    let unfinishedFrames: [UInt8]
    /// `nil` for a client of the gateway's echo.
    var session: SavedSession?
    var usage = SessionMonitor.Phase.outside
    var isInOthersRoom = false

    private enum Usage: UInt8 { case outside, asking, inRoom }

    package var descriptor: CInt { socket.descriptor }

    /// The limit for each pending input, for the rest of the session, and for the other fields.
    private static let partBytesMax = 1_024

    package var encodedBytesMax: Int {
        let inputs =
            if case .room(let room) = session?.place { room.pending.inputs.count } else { 0 }
        return (2 + inputs) * Self.partBytesMax + socket.unread.count + socket.unsent.count
            + unfinishedFrames.count
    }

    package func encode(into writer: inout WireWriter) {
        socket.encode(into: &writer)
        writer.flags([address != nil, session != nil, isInOthersRoom])
        address?.encode(into: &writer)
        writer.count(Int(nextPing.nanoseconds))
        writer.bytes(unfinishedFrames)
        session?.encode(into: &writer)
        switch usage {
        case .outside: writer.byte(Usage.outside.rawValue)
        case .asking(let request, let since):
            writer.raw([Usage.asking.rawValue, request.rawValue])
            writer.count(Int(since.nanoseconds))
        case .inRoom(let request, let since):
            writer.raw([Usage.inRoom.rawValue, request.rawValue])
            writer.count(Int(since.nanoseconds))
        }
    }
}

extension SavedPlayer {
    package init(from reader: inout WireReader, descriptor: CInt)
        throws(WireError)
    {
        socket = try SocketState(descriptor: descriptor, from: &reader)
        let flags = try reader.flags(count: 3)
        address = flags[0] ? try Address(from: &reader) : nil
        nextPing = Instant(nanoseconds: Int64(try reader.count(max: .max)))
        unfinishedFrames = try reader.bytes(max: reader.remaining)
        session = flags[1] ? try SavedSession(from: &reader) : nil
        isInOthersRoom = flags[2]
        guard let kind = Usage(rawValue: try reader.byte()) else { throw .badValue }
        guard kind != .outside else { return }
        guard let request = SessionMonitor.Request(rawValue: try reader.byte()) else {
            throw .badValue
        }
        let since = Instant(nanoseconds: Int64(try reader.count(max: .max)))
        usage = kind == .asking ? .asking(request, since: since) : .inRoom(request, since: since)
    }
}
