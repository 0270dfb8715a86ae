/// What a node's program can do. A feature that needs the support of another node tests for its
/// capability, and never for a release.
///
/// A node announces them in its metadata and in the hello of each link. Only the hello is exact, because metadata
/// may come from an earlier process.
public struct Capabilities: OptionSet, Sendable {
    public let rawValue: UInt64

    public init(rawValue: UInt64) { self.rawValue = rawValue }

    /// The capabilities of the previous release, whose nodes test these bits. A node without them gets no link.
    ///
    /// Bits 0 to 3 must stay clear: a node of release 0.4.0 lists a member that has bit 0 in its views.
    public static let required = Self(rawValue: 0b11_1111_0000)
    /// The node follows the configuration that the view names, and keeps it in the views that it passes on.
    public static let configuration = Self(rawValue: 1 << 10)
    /// The node reads what this release has added for sites: the `Confirmation` of a request and the frames of a draw,
    /// the tagged fields of users and terms, and mutes.
    public static let siteExtensions = Self(rawValue: 1 << 11)
    /// The capabilities of this program.
    public static let ours: Self = [.required, .configuration, .siteExtensions]
}
