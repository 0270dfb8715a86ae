internal import Core

/// A stream request of this node that is in progress.
struct StreamRequest: Sendable {
    /// The purpose of the request.
    enum Kind: Equatable, Sendable {
        /// Part of the probe with this token, in addition to its datagrams.
        case probe(UInt64)
        case table
        case message([UInt8])
        case keyOrder(KeyOrder)
    }

    let id: UInt32
    let to: Address
    let target: NodeID?
    let token: UInt64
    let kind: Kind
    let isRetry: Bool
}
