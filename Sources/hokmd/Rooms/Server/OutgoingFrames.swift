/// The frames of one turn, grouped by receiver.
///
/// An array keeps the receivers in the order of their first frames, so that equal inputs give equal
/// effects. One turn has few receivers.
struct OutgoingFrames<Receiver: Equatable, Frame> {
    private(set) var groups: [(receiver: Receiver, frames: [Frame])] = []

    mutating func append(_ frame: Frame, for receiver: Receiver) {
        for index in groups.indices where groups[index].receiver == receiver {
            return groups[index].frames.append(frame)
        }
        var frames: [Frame] = []
        // A move has two frames for its player's gateway: the events and the answer.
        frames.reserveCapacity(2)
        frames.append(frame)
        groups.append((receiver, frames))
    }

    mutating func removeAll() {
        while !groups.isEmpty { groups.removeLast() }
    }
}
