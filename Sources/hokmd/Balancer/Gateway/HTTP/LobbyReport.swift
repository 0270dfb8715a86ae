internal import JSON
internal import Link
internal import NIOCore

/// The answer to `GET /v1/lobby`. It follows from the load reports that the node has anyway, so a
/// request costs the servers nothing.
enum LobbyReport {
    static func response(from loads: [NodeReport.Load]) -> HTTPResponse {
        var writer = JSONWriter(reserving: 1_024)
        writer.beginObject()
        writer.key("online")
        writer.int(loads.reduce(0) { $0 + $1.players })
        writer.key("tables")
        writer.beginArray()
        // Two servers report tables for a moment when the lobby moves.
        for table in loads.first(where: { !$0.tables.isEmpty })?.tables ?? [] {
            write(table, to: &writer)
        }
        writer.endArray()
        writer.endObject()
        return HTTPResponse(
            .ok,
            headers: [
                .init("Content-Type", "application/json"), .init("Cache-Control", "no-store"),
                .init("Access-Control-Allow-Origin", "*"),
            ], body: ByteBuffer(bytes: writer.bytes))
    }

    private static func write(_ table: OpenTable, to writer: inout JSONWriter) {
        writer.beginObject()
        writer.key("room")
        writer.string(table.room.description)
        writer.key("target")
        writer.int(table.target)
        writer.key("hand")
        writer.int(table.hand)
        writer.key("score")
        writer.beginArray()
        for points in table.score { writer.int(Int(points)) }
        writer.endArray()
        writer.key("open")
        writer.int(table.seats)
        writer.key("players")
        writer.beginArray()
        for player in table.players {
            writer.beginObject()
            writer.key("name")
            if let name = player.name { writer.string(name) } else { writer.null() }
            writer.key("picture")
            writer.int(Int(player.picture))
            writer.endObject()
        }
        writer.endArray()
        writer.endObject()
    }
}
