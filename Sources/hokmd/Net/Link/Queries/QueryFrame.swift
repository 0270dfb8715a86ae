package import Core

/// The payload of a frame of the type `query`. A server relays the bodies without decoding them, so
/// they may be of a newer version.
package enum QueryFrame: Equatable, Sendable {
    /// The body is a call of the admin service. The sender chooses the ID, and the reply repeats it.
    case request(id: UInt64, target: NodeID, body: [UInt8])
    case reply(id: UInt64, Result<[UInt8], QueryFailure>)

    private enum Tag: UInt8 {
        case request = 1
        case answer = 2
        case failure = 3
    }

    package func encode() -> [UInt8] {
        var writer = WireWriter()
        switch self {
        case .request(let id, let target, let body):
            writer.byte(Tag.request.rawValue)
            writer.varint(id)
            writer.fixed(target.rawValue)
            writer.bytes(body)
        case .reply(let id, .success(let body)):
            writer.byte(Tag.answer.rawValue)
            writer.varint(id)
            writer.bytes(body)
        case .reply(let id, .failure(let failure)):
            writer.byte(Tag.failure.rawValue)
            writer.varint(id)
            writer.byte(failure.rawValue)
        }
        return writer.bytes
    }

    /// Reads what `encode` wrote. Fields that a newer node added at the end are skipped.
    package init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        guard let tag = Tag(rawValue: try reader.byte()) else { throw .badValue }
        let id = try reader.varint()
        switch tag {
        case .request:
            self = .request(
                id: id, target: NodeID(rawValue: try reader.fixed()),
                body: try reader.bytes(max: QueryLimits.bodyBytesMax))
        case .answer:
            self = .reply(id: id, .success(try reader.bytes(max: QueryLimits.bodyBytesMax)))
        case .failure:
            self = .reply(id: id, .failure(QueryFailure(rawValue: try reader.byte()) ?? .noAnswer))
        }
    }
}

/// Why a request to another node got no answer. The numbers are part of the link protocol,
/// in which 2 and 3 are reserved.
package enum QueryFailure: UInt8, Error, CaseIterable, Sendable {
    /// No link leads to the node, so it did not receive the request.
    case noRoute = 1
    /// Too many requests are waiting for their replies.
    case busy = 4
    /// A link ended or the time ran out. The node may have received the request.
    case noAnswer = 5
}
