internal import Calls
internal import Core
internal import Link

/// The queries, events and answers that the admin services of nodes send each other.
enum QueryFuzz {
    static func decode(_ bytes: [UInt8]) {
        check(bytes, { try QueryFrame(decoding: $0.span.bytes) }, { $0.encode() })
        check(bytes, { try LinkCoding.texts(in: $0) }, { LinkCoding.encode($0) })
        check(bytes, { try LinkCoding.answer(in: $0) }, { LinkCoding.encode($0) })
        check(bytes, { try RecordEvents(payload: $0).events }) { events in
            RecordEvents { $0.events = events }.payload
        }
    }

    /// A decoded value must be equal after it was encoded and decoded again.
    private static func check<Value: Equatable>(
        _ bytes: [UInt8], _ decode: ([UInt8]) throws -> Value, _ encode: (Value) -> [UInt8]
    ) {
        guard let value = try? decode(bytes) else { return }
        precondition((try? decode(encode(value))) == value, "encoding changed a \(Value.self)")
    }
}
