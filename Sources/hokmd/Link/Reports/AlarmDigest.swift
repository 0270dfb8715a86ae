internal import Core

/// A problem on a node that an operator should look at.
public struct AlarmDigest: Equatable, Sendable {
    /// An identifier in lower case, such as `audit_not_writable`.
    public var name: String
    public var isCritical: Bool
    public var text: String
    /// How long the problem has existed. `nil` if the node runs version 0.1.0, which does not send
    /// it.
    public var ageSeconds: Int?

    public init(name: String, isCritical: Bool, text: String, ageSeconds: Int? = nil) {
        self.name = name
        self.isCritical = isCritical
        self.text = text
        self.ageSeconds = ageSeconds
    }

    func encode(to writer: inout WireWriter) {
        writer.text(DigestText.cut(name))
        writer.byte(isCritical ? 1 : 0)
        writer.text(DigestText.cut(text))
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        name = try reader.text(maxBytes: DigestText.bytesMax)
        isCritical = try reader.count(max: 1) == 1
        text = try reader.text(maxBytes: DigestText.bytesMax)
    }
}
