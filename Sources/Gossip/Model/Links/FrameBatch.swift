public import Core

/// The frames that a gateway and a server, or two servers, exchange in one event-loop tick, as
/// encoded on a link.
///
/// A batch consists of the sender's view number as a varint, followed by frames up to its end. Each
/// frame begins with a byte. Its low four bits are the kind of the frame, and the high bits tell
/// which optional parts are present.
public struct FrameBatch<LinkFrame: BatchedFrame>: Equatable, Sendable {
    /// The number of the sender's newest view; 0 if it has none.
    public var view: UInt64
    public var frames: [LinkFrame]

    @inlinable public init(view: UInt64, frames: [LinkFrame]) {
        self.view = view
        self.frames = frames
    }
}

/// A frame that can be sent in a batch.
public protocol BatchedFrame: Equatable, Sendable {
    /// The frame, split into several with fewer sessions each; `nil` unless it would be too long.
    var parts: [Self]? { get }
    func write(to writer: inout WireWriter)
    /// Reads what `write` wrote. Any other encoding is refused.
    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError)
}

/// The limits of these frames, in bytes unless stated otherwise.
public enum SessionLimits {
    /// The size of a batch: the largest frame that a link accepts.
    public static let batchBytesMax = 1 << 20
    /// The size of a message to a player or of an echo. A batch has room for it and for the other
    /// fields of its frame.
    public static let messageBytesMax = batchBytesMax - (64 << 10)
    /// The number of sessions that one frame can address. For more sessions, several frames are
    /// sent.
    public static let audienceMax = 4_096
    /// The size of a chat message: 200 Unicode scalars of four bytes.
    package static let chatBytesMax = 800
}

extension FrameBatch {
    /// Encodes frames in batches of at most `SessionLimits.batchBytesMax` bytes, in order.
    @inlinable public static func encode(_ frames: [LinkFrame], view: UInt64) -> [[UInt8]] {
        var batches: [[UInt8]] = []
        var writer = WireWriter(reserving: 512)
        FrameBatch(view: view, frames: frames).encode(using: &writer) { batch in
            batches.append(batch.withUnsafeBytes(Array.init))
        }
        return batches
    }

    /// Does the same in the memory of `writer`, and passes each batch to `send`.
    @inlinable public func encode(using writer: inout WireWriter, _ send: (RawSpan) -> Void) {
        writer.removeAll()
        writer.varint(view)
        let headerBytes = writer.bytes.count
        func append(_ frame: LinkFrame) {
            let start = writer.bytes.count
            frame.write(to: &writer)
            guard writer.bytes.count > SessionLimits.batchBytesMax else { return }
            let all = writer.bytes
            precondition(
                all.count - start <= SessionLimits.batchBytesMax - headerBytes,
                "a frame is longer than a batch may be")
            send(all.span.bytes.extracting(first: start))
            writer = WireWriter()
            writer.varint(view)
            writer.raw(all[start...])
        }
        for frame in frames {
            if let parts = frame.parts { parts.forEach(append) } else { append(frame) }
        }
        let last = writer.bytes
        if last.count > headerBytes { send(last.span.bytes) }
    }

    public init(decoding bytes: RawSpan) throws(WireError) {
        self.init(view: 0, frames: [])
        try decode(bytes)
    }

    /// Replaces this batch, and reuses its memory.
    @inlinable public mutating func decode(_ bytes: RawSpan) throws(WireError) {
        guard bytes.byteCount <= SessionLimits.batchBytesMax else { throw .tooLong }
        var reader = WireReader(bytes)
        view = try reader.varint()
        frames.emptyForReuse()
        while reader.remaining > 0 { frames.append(try LinkFrame(from: &reader)) }
    }
}
