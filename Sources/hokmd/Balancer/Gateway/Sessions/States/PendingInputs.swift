internal import PlayerProtocol

/// The inputs that a player sent and the room has not acknowledged, in order. If the room's server
/// dies, the gateway sends them again to the next owner.
struct PendingInputs {
    struct Input: Equatable {
        /// Numbers the session's inputs from 1. An input keeps its index when it is sent again, so
        /// that the room can ignore duplicates.
        var index: UInt64
        /// The `id` that the client gave the message.
        var id: Int64?
        var input: RoomInput
    }

    private(set) var inputs: [Input] = []
    private var bytes = 0
    private var nextIndex: UInt64 = 1

    /// The limits for one session. Once one is reached, the gateway stops reading the player's
    /// socket. Messages that were already read are still added: at most four receive buffers, and
    /// no more than `RateLimit` allows.
    static let countMax = 64
    static let bytesMax = 32 << 10

    var isFull: Bool { inputs.count >= Self.countMax || bytes >= Self.bytesMax }
    /// Whether the gateway may read the socket again. This takes half of the limits, so that
    /// reading does not stop and start with each message.
    var mayResumeReading: Bool { inputs.count <= Self.countMax / 2 && bytes <= Self.bytesMax / 2 }

    /// The player's request to leave the room, if it is pending.
    var leave: Input? { inputs.first { $0.input == .leave } }

    /// - Returns: the input with its index, ready to be sent.
    mutating func add(_ input: RoomInput, id: Int64?) -> Input {
        let pending = Input(index: nextIndex, id: id, input: input)
        nextIndex += 1
        inputs.append(pending)
        bytes += input.cost
        return pending
    }

    /// - Returns: the acknowledged input, or `nil` if it was acknowledged before.
    mutating func acknowledge(_ index: UInt64) -> RoomInput? {
        guard let place = inputs.firstIndex(where: { $0.index == index }) else { return nil }
        let done = inputs.remove(at: place)
        bytes -= done.input.cost
        return done.input
    }
}

extension RoomInput {
    /// Whether the time until its answer counts in the metrics of moves.
    var isMove: Bool {
        switch self {
        case .trump, .play, .house: true
        case .say, .emote, .bots, .leave, .table: false
        }
    }

    /// The approximate memory in bytes that the input takes while it is pending.
    fileprivate var cost: Int {
        switch self {
        case .say(let text), .emote(let text): 64 + text.utf8.count
        case .bots, .trump, .play, .house, .leave, .table: 64
        }
    }
}
