package import ClusterModel
package import Core

/// A message between the configuration machines of two nodes. Messages may be lost, repeated or late.
package enum ConfigurationMessage: Equatable, Sendable {
    /// Requests a piece of a content. The answer is `piece` or `lacking`.
    case request(ContentDigest, offset: Int)
    case piece(ContentDigest, offset: Int, total: Int, bytes: [UInt8])
    case lacking(ContentDigest)
    /// Asks the receiver to store a version that the sender wants to put in force.
    case offer(ConfigurationStamp)
    case stored(ConfigurationStamp)
    /// Asks for the receiver's version, because the view names none. The answer is `newest`.
    case askNewest
    case newest(ConfigurationStamp)

    /// Half of a direct message of gossip.
    static let pieceBytesMax = GossipLimits.messageBytesMax / 2
    /// The largest content is a version in which each node without a disk has a long policy.
    package static let contentBytesMax = 8 << 20

    private enum Kind: UInt8 {
        case request, piece, lacking, offer, stored, askNewest, newest
    }

    package func encode() -> [UInt8] {
        var writer = WireWriter()
        switch self {
        case .request(let digest, let offset):
            writer.byte(Kind.request.rawValue)
            digest.encode(into: &writer)
            writer.count(offset)
        case .piece(let digest, let offset, let total, let bytes):
            writer.byte(Kind.piece.rawValue)
            digest.encode(into: &writer)
            writer.count(offset)
            writer.count(total)
            writer.bytes(bytes)
        case .lacking(let digest):
            writer.byte(Kind.lacking.rawValue)
            digest.encode(into: &writer)
        case .offer(let stamp):
            writer.byte(Kind.offer.rawValue)
            stamp.encode(into: &writer)
        case .stored(let stamp):
            writer.byte(Kind.stored.rawValue)
            stamp.encode(into: &writer)
        case .askNewest: writer.byte(Kind.askNewest.rawValue)
        case .newest(let stamp):
            writer.byte(Kind.newest.rawValue)
            stamp.encode(into: &writer)
        }
        return writer.bytes
    }

    /// Ignores further bytes, which a later release may append.
    package init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        guard let kind = Kind(rawValue: try reader.byte()) else { throw .badValue }
        let limit = Self.contentBytesMax
        switch kind {
        case .request:
            self = .request(try ContentDigest(from: &reader), offset: try reader.count(max: limit))
        case .piece:
            self = .piece(
                try ContentDigest(from: &reader), offset: try reader.count(max: limit),
                total: try reader.count(max: limit),
                bytes: try reader.bytes(max: Self.pieceBytesMax))
        case .lacking: self = .lacking(try ContentDigest(from: &reader))
        case .offer: self = .offer(try ConfigurationStamp(from: &reader))
        case .stored: self = .stored(try ConfigurationStamp(from: &reader))
        case .askNewest: self = .askNewest
        case .newest: self = .newest(try ConfigurationStamp(from: &reader))
        }
    }
}
