package import Core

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

    /// One JSON object. The answer to `NodeRequest.match` is an encoded `MatchAnswer` instead.
    case json([UInt8])
    /// The reason is one line for people.
    case refused(Refusal, String)
}

extension NodeAnswer {
    /// The first byte of `json`. A refusal begins with its number.
    private static let jsonTag: UInt8 = 0

    /// An answer that is too long for a link is encoded as a refusal.
    package func encode() -> [UInt8] {
        var writer = WireWriter()
        switch self {
        case .json(let bytes) where bytes.count > QueryLimits.answerBytesMax:
            let reason = "the answer has more than \(QueryLimits.answerBytesMax >> 10) KiB"
            return Self.refused(.invalid, "\(reason): ask for less").encode()
        case .json(let bytes):
            writer.byte(Self.jsonTag)
            writer.bytes(bytes)
        case .refused(let refusal, let reason):
            writer.byte(refusal.rawValue)
            writer.digestText(reason)
        }
        return writer.bytes
    }

    package init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        let tag = try reader.byte()
        if tag == Self.jsonTag {
            self = .json(try reader.bytes(max: QueryLimits.answerBytesMax))
        } else {
            let reason = try reader.digestText()
            self = .refused(Refusal(rawValue: tag) ?? .unavailable, reason)
        }
    }
}
