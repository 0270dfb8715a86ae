package import Core

/// Holds back long messages to other members, so that they never use all stream requests.
package struct DirectMessageQueue: Sendable {
    /// The number of stream requests that long messages may use. The rest is reserved for probes
    /// and tables.
    private static let pendingMax = 16

    /// Long messages that wait until a stream request is available.
    private var waitingMessages: [(bytes: [UInt8], target: NodeID)] = []

    package init() {}

    package var isEmpty: Bool { waitingMessages.isEmpty }

    /// Sends a message at once if it fits into a datagram. Longer ones wait until a stream request
    /// is available.
    package mutating func send(
        _ bytes: [UInt8], to target: NodeID, by swim: inout SWIM, now: Instant
    ) {
        guard bytes.count > GossipLimits.datagramMessageBytesMax else {
            swim.send(bytes, to: target, now: now)
            return
        }
        guard waitingMessages.count < GossipLimits.waitingMessagesMax else { return }
        waitingMessages.append((bytes, target))
    }

    package mutating func sendWaiting(by swim: inout SWIM, now: Instant) {
        guard !isEmpty else { return }
        let room = Self.pendingMax - swim.pendingRequestCount
        guard room > 0 else { return }
        for message in waitingMessages.prefix(room) {
            swim.send(message.bytes, to: message.target, now: now)
        }
        waitingMessages.removeFirst(min(room, waitingMessages.count))
    }
}
