/// Why a request to another node got no answer. The numbers are part of the link protocol.
package enum QueryFailure: UInt8, Error, CaseIterable, Sendable {
    /// No link leads to the node, so it did not receive the request.
    case noRoute = 1
    /// The node runs release 0.1.0, which answers no requests.
    case oldRelease = 2
    /// Only servers of release 0.1.0 could relay the request.
    case oldRelays = 3
    /// Too many requests are waiting for their replies.
    case busy = 4
    /// A link ended or the time ran out. The node may have received the request.
    case noAnswer = 5
}
