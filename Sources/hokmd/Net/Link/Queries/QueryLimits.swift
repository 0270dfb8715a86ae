/// The limits of the requests that nodes send each other.
package enum QueryLimits {
    /// Bytes of an answer's JSON. It shares a link with players' moves, and must not delay them.
    package static let answerBytesMax = 256 << 10
    /// Bytes of an encoded request or answer.
    package static let bodyBytesMax = answerBytesMax + 16
    /// How long a node waits for an answer.
    package static let answerTimeMax = Duration.seconds(5)
    /// Requests that wait for their replies on one node, including those that it relays. During a
    /// failover each connection of the admin port may wait with an order, and queries must still fit.
    static let pendingMax = 1_024
}
