/// A struct that can gain fields without a new format.
///
/// It is written as its length and then its fields, each with a tag and a length of its own. A field that has its
/// default value is left out, and a reader skips the tags that it lacks.
package protocol TaggedStruct: WireValue, Equatable, Sendable {
    /// Has the default of each field. A default never changes, because it is not stored.
    init()
    static var fields: [WireField<Self>] { get }
    /// A reader refuses a value for which this is false.
    var isValid: Bool { get }
}

/// One field of a `TaggedStruct`.
package struct WireField<Root: TaggedStruct>: Sendable {
    fileprivate let tag: UInt8
    fileprivate let bytesMax: Int
    fileprivate let write: @Sendable (Root, inout WireWriter) -> Void
    fileprivate let read: @Sendable ([UInt8], inout Root) throws(WireError) -> Void

    /// - Parameters:
    ///   - tag: is never used for another field of this struct.
    ///   - bytesMax: the longest encoded value that a reader accepts.
    package init<Value: WireValue & Equatable & Sendable>(
        _ tag: UInt8, _ path: any WritableKeyPath<Root, Value> & Sendable, bytesMax: Int = 16
    ) {
        let usual = Root()[keyPath: path]
        self.tag = tag
        self.bytesMax = bytesMax
        write = { root, writer in
            let value = root[keyPath: path]
            guard value != usual else { return }
            writer.byte(tag)
            writer.run(value.write)
        }
        read = { bytes, root throws(WireError) in
            var reader = WireReader(bytes.span.bytes)
            root[keyPath: path] = try reader.next()
            try reader.finish()
        }
    }
}

extension TaggedStruct {
    package var isValid: Bool { true }

    package func write(to writer: inout WireWriter) {
        writer.run { for field in Self.fields { field.write(self, &$0) } }
    }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        self.init()
        let bytes = try reader.bytes(max: reader.remaining)
        var members = WireReader(bytes.span.bytes)
        while members.remaining > 0 {
            let tag = try members.byte()
            let field = Self.fields.first { $0.tag == tag }
            let content = try members.bytes(max: field?.bytesMax ?? members.remaining)
            try field?.read(content, &self)
        }
        guard isValid else { throw .badValue }
    }
}
