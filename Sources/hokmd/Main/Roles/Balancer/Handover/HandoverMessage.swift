internal import Core

/// A message between a balancer's old and new process, or between `hokmd upgrade` and the old one.
/// docs/decisions/network.md#handover shows their order.
struct HandoverMessage: Equatable, Sendable {
    enum Kind: UInt8, Sendable {
        case hello = 1
        case node, linked, admin, ready
        /// The number 6 is no longer used. The previous release must find the others unchanged.
        case offer = 7
        case accept, commit, promote, running
        /// The reason why the sender gives up, as text.
        case failed
        case request, done
        /// The reason why this process can never hand over, as text.
        case unsupported
    }

    let kind: Kind
    var payload: [UInt8] = []
    var descriptors: [CInt] = []

    /// The kind, and the payload's length in four bytes.
    static let headerBytes = 5

    init(_ kind: Kind, descriptors: [CInt] = [], write: (inout WireWriter) -> Void = { _ in }) {
        var writer = WireWriter()
        write(&writer)
        self.kind = kind
        self.descriptors = descriptors
        payload = writer.bytes
    }

    init(_ kind: Kind, text: String) {
        self.init(kind) { $0.raw(text.utf8) }
    }

    var text: String { String(decoding: payload, as: UTF8.self) }

    var header: [UInt8] {
        var writer = WireWriter()
        writer.byte(kind.rawValue)
        writer.fixed(UInt32(payload.count))
        return writer.bytes
    }

    /// Decodes the whole payload.
    func decode<Value>(_ read: (inout WireReader) throws -> Value) throws(Failure) -> Value {
        var reader = WireReader(payload.span.bytes)
        do {
            let value = try read(&reader)
            try reader.finish()
            return value
        } catch { throw Failure(.failed, "the message '\(kind)' is malformed: \(error)") }
    }
}
