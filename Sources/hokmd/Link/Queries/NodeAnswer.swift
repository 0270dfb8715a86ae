/// A node's answer to a `NodeQuery`.
package enum NodeAnswer: Equatable, Sendable {
    /// The numbers are part of the link protocol.
    package enum Refusal: UInt8, CaseIterable, Sendable {
        case invalid = 1
        case notFound = 2
        case conflict = 3
        /// This node can't answer now, but another one may.
        case unavailable = 4
        case unsupported = 5
    }

    /// One JSON object.
    case json([UInt8])
    /// The reason is one line for people.
    case refused(Refusal, String)
}
