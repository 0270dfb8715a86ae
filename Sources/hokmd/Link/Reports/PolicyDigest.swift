internal import Core

/// The current scaling policy of the scaler, for the status reports of other nodes.
public struct PolicyDigest: Equatable, Sendable {
    /// The name of the policy that the policy file selects.
    public var name: String
    public var file: String
    /// When the policy was loaded, in milliseconds since 1970 by the scaler's clock.
    public var milliseconds: Int64
    /// Why a newer version of the file was refused; `nil` if none was.
    public var refusal: String?

    public init(name: String, file: String, milliseconds: Int64, refusal: String? = nil) {
        self.name = name
        self.file = file
        self.milliseconds = milliseconds
        self.refusal = refusal
    }

    func encode(to writer: inout WireWriter) {
        writer.text(DigestText.cut(name))
        writer.text(DigestText.cut(file))
        writer.fixed(milliseconds)
        writer.text(DigestText.cut(refusal ?? ""))
    }

    @_lifetime(reader: copy reader)
    init(from reader: inout WireReader) throws(WireError) {
        name = try reader.text(maxBytes: DigestText.bytesMax)
        file = try reader.text(maxBytes: DigestText.bytesMax)
        milliseconds = try reader.fixed()
        guard DigestText.times.contains(milliseconds) else { throw .badValue }
        let refusal = try reader.text(maxBytes: DigestText.bytesMax)
        self.refusal = refusal.isEmpty ? nil : refusal
    }
}
