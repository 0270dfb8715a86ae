package import JSON

/// One room: its servers and the state of its match, without cards and names.
package struct RoomReport: AdminReport {
    package enum Phase: String, Equatable, Sendable, CaseIterable {
        case waiting
        case choosingTrump = "choosing_trump"
        case playing
        case over
    }

    package var code: String
    package var owner: String
    /// The servers with copies, the first successor first.
    package var successors: [String]
    /// Nil if another server has the room. The placement then shows which server would own the
    /// room, but not whether the room exists.
    private var state: State?

    private struct State: Equatable, Sendable {
        var epoch: UInt64
        var version: UInt64
        var phase: Phase
        /// Human players with a seat.
        var players: Int
        var bots: Int
        var spectators: Int
        /// Why the room is paused; nil if it is not.
        var paused: String?
    }

    package init(
        code: String, owner: String, successors: [String], epoch: UInt64, version: UInt64,
        phase: Phase, players: Int, bots: Int, spectators: Int, paused: String? = nil
    ) {
        self.code = code
        self.owner = owner
        self.successors = successors
        state = State(
            epoch: epoch, version: version, phase: phase, players: players, bots: bots,
            spectators: spectators, paused: paused)
    }

    /// A room that another server would own according to the placement.
    package init(placed code: String, owner: String, successors: [String]) {
        self.code = code
        self.owner = owner
        self.successors = successors
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("room", code)
        writer.member("owner", owner)
        writer.member("successor", successors.first)
        writer.member("successors", list: successors)
        writer.member("epoch", state?.epoch)
        writer.member("version", state?.version)
        writer.member("phase", state?.phase.rawValue)
        writer.member("players", state?.players)
        writer.member("bots", state?.bots)
        writer.member("spectators", state?.spectators)
        writer.member("paused", state?.paused)
        writer.endObject()
    }
}
