package import Core
package import Link

/// The format of calls and their answers on a link. Texts that are too long are cut, and bytes that
/// a newer release has added at the end are skipped.
package enum LinkCoding {
    /// The fields of a call or an event that a link carries.
    private static let fieldsMax = 8
    /// The first byte of an answer. For a refusal, it is the position of the refusal's code in this list.
    private static let outcomes: [AdminRefusal.Code?] = [
        nil, .invalid, .notFound, .conflict, .unavailable, .unsupported,
    ]

    package static func encode(_ texts: [String: String]) -> [UInt8] {
        var writer = WireWriter()
        write(texts, to: &writer)
        return writer.bytes
    }

    package static func texts(in payload: [UInt8]) throws(WireError) -> [String: String] {
        var reader = WireReader(payload.span.bytes)
        return try texts(from: &reader)
    }

    static func encode(bytes: [UInt8]) -> [UInt8] {
        var writer = WireWriter()
        writer.bytes(bytes)
        return writer.bytes
    }

    static func bytes(in payload: [UInt8]) throws(WireError) -> [UInt8] {
        var reader = WireReader(payload.span.bytes)
        return try reader.bytes(max: QueryLimits.bodyBytesMax)
    }

    static func write(_ texts: [String: String], to writer: inout WireWriter) {
        let sorted = texts.sorted { $0.key < $1.key }.prefix(fieldsMax)
        writer.count(sorted.count)
        for (name, value) in sorted {
            writer.digestText(name)
            writer.digestText(value)
        }
    }

    @_lifetime(reader: copy reader)
    static func texts(from reader: inout WireReader) throws(WireError) -> [String: String] {
        var texts: [String: String] = [:]
        for _ in 0..<(try reader.count(max: fieldsMax)) {
            let name = try reader.digestText()
            texts[name] = try reader.digestText()
        }
        return texts
    }

    /// An answer that is too long for a link is encoded as a refusal.
    package static func encode(_ answer: Result<[UInt8], AdminRefusal>) -> [UInt8] {
        switch answer {
        case .success(let body) where body.count > QueryLimits.answerBytesMax:
            let reason = "the answer has more than \(QueryLimits.answerBytesMax >> 10) KiB"
            return encode(.failure(.invalid("\(reason): ask for less")))
        case .success(let body):
            return [0] + encode(bytes: body)
        case .failure(let refusal):
            let code = outcomes.contains(refusal.code) ? refusal.code : .unavailable
            var writer = WireWriter()
            writer.count(outcomes.prefix { $0 != code }.count)
            writer.digestText(refusal.reason)
            return writer.bytes
        }
    }

    package static func answer(in bytes: [UInt8]) throws(WireError) -> Result<[UInt8], AdminRefusal>
    {
        var reader = WireReader(bytes.span.bytes)
        let outcome = Int(try reader.byte())
        guard let code = outcome < outcomes.count ? outcomes[outcome] : .unavailable else {
            return .success(try reader.bytes(max: QueryLimits.answerBytesMax))
        }
        return .failure(AdminRefusal(code, try reader.digestText()))
    }
}

extension QueryService {
    /// Sends a call to another node, and returns the body of its answer.
    ///
    /// - Parameter name: that node's name, for the reason of a failure.
    package func send<Call: AdminCall>(
        _ call: Call, to node: NodeID, named name: String, within time: Duration
    ) async throws(AdminRefusal) -> [UInt8] {
        guard let topic = Call.topic else { preconditionFailure("\(Call.self) needs a topic") }
        let reply: [UInt8]
        do { reply = try await send([topic] + call.payload, to: node, within: time) } catch {
            throw AdminRefusal(error, of: name)
        }
        guard let answer = try? LinkCoding.answer(in: reply) else {
            throw AdminRefusal(.noAnswer, of: name)
        }
        return try answer.get()
    }
}
