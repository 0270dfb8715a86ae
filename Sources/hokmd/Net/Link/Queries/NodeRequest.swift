package import Core

/// A request from the admin service of one node to that of another. The reply is a `NodeAnswer`.
package enum NodeRequest: Equatable, Sendable {
    case query(NodeQuery)
    /// Events for the receiver's scaler to store.
    case record([NodeEvent])
    /// An encoded `MatchRequest` for the receiver's server.
    case match([UInt8])
    /// An encoded event for the receiver to store and to send to the site.
    case post([UInt8])
    /// Encoded rows of a node's former files, for the store's primary to import.
    case adopt([UInt8])

    /// The first bytes of the requests. A query begins with the number of its topic.
    private static let recordTag: UInt8 = 0
    private static let matchTag: UInt8 = 255
    private static let postTag: UInt8 = 254
    private static let adoptTag: UInt8 = 253

    /// Texts that are too long are cut.
    package func encode() -> [UInt8] {
        var writer = WireWriter()
        switch self {
        case .query(let query):
            writer.byte(query.topic.rawValue)
            Self.write(query.parameters, to: &writer)
        case .record(let events):
            writer.byte(Self.recordTag)
            writer.count(events.count)
            for event in events {
                writer.byte(event.kind.rawValue)
                writer.fixed(event.milliseconds)
                writer.digestText(event.key)
                writer.digestText(event.node)
                Self.write(event.fields, to: &writer)
            }
        case .match(let bytes):
            writer.byte(Self.matchTag)
            writer.bytes(bytes)
        case .adopt(let bytes):
            writer.byte(Self.adoptTag)
            writer.bytes(bytes)
        case .post(let bytes):
            writer.byte(Self.postTag)
            writer.bytes(bytes)
        }
        return writer.bytes
    }

    package init(decoding bytes: RawSpan) throws(WireError) {
        var reader = WireReader(bytes)
        let tag = try reader.byte()
        if let topic = NodeQuery.Topic(rawValue: tag) {
            self = .query(NodeQuery(topic, try Self.fields(from: &reader)))
            return
        }
        if tag == Self.adoptTag {
            self = .adopt(try reader.bytes(max: QueryLimits.bodyBytesMax))
            return
        }
        if tag == Self.matchTag || tag == Self.postTag {
            let bytes = try reader.bytes(max: QueryLimits.bodyBytesMax)
            self = tag == Self.matchTag ? .match(bytes) : .post(bytes)
            return
        }
        guard tag == Self.recordTag else { throw .badValue }
        var events: [NodeEvent] = []
        for _ in 0..<(try reader.count(max: QueryLimits.eventsPerRequest)) {
            if let event = try Self.event(from: &reader) { events.append(event) }
        }
        self = .record(events)
    }

    /// Returns nil for an event of a newer version or with an impossible time, so that it does not
    /// hold up the events after it.
    @_lifetime(reader: copy reader)
    private static func event(from reader: inout WireReader) throws(WireError) -> NodeEvent? {
        let kind = NodeEvent.Kind(rawValue: try reader.byte())
        let time: Int64 = try reader.fixed()
        let key = try reader.digestText()
        let node = try reader.digestText()
        let fields = try fields(from: &reader)
        guard let kind, DigestText.times.contains(time) else { return nil }
        return NodeEvent(key: key, milliseconds: time, kind: kind, node: node, fields: fields)
    }

    private static func write(_ fields: [String: String], to writer: inout WireWriter) {
        let sorted = fields.sorted { $0.key < $1.key }.prefix(QueryLimits.fieldsMax)
        writer.count(sorted.count)
        for (name, value) in sorted {
            writer.digestText(name)
            writer.digestText(value)
        }
    }

    @_lifetime(reader: copy reader)
    private static func fields(from reader: inout WireReader) throws(WireError) -> [String: String]
    {
        var fields: [String: String] = [:]
        for _ in 0..<(try reader.count(max: QueryLimits.fieldsMax)) {
            let name = try reader.digestText()
            fields[name] = try reader.digestText()
        }
        return fields
    }
}
