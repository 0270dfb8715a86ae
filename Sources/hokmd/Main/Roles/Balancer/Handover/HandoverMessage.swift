internal import Core
internal import Gateway
internal import Glibc

/// A message between a balancer's old and new process, or between `hokmd upgrade` and the old one.
/// docs/decisions/network.md#handover shows their order.
struct HandoverMessage: Equatable, Sendable {
    enum Kind: UInt8, Sendable {
        case hello = 1
        case node, linked, admin, ready, players, offer, accept, commit, promote, running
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

    /// Overwrites a payload that contains keys, in all copies of this value.
    func wipe() {
        payload.withUnsafeBytes { bytes in
            if let start = UnsafeMutableRawPointer(mutating: bytes.baseAddress) {
                explicit_bzero(start, bytes.count)
            }
        }
    }
}

extension HandoverMessage {
    init(players: ArraySlice<SavedPlayer>) {
        self.init(.players, descriptors: players.map(\.descriptor)) { writer in
            // A growing array would leave copies of the keys in freed memory.
            writer = WireWriter(reserving: players.reduce(0) { $0 + $1.encodedBytesMax })
            for player in players { player.encode(into: &writer) }
        }
    }

    func players() throws(Failure) -> [SavedPlayer] {
        try decode { reader in
            var players: [SavedPlayer] = []
            for descriptor in descriptors {
                players.append(
                    try SavedPlayer(from: &reader, descriptor: descriptor))
            }
            return players
        }
    }
}
