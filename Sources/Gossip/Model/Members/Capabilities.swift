/// What a node's program can do. A feature that needs the support of another node tests for its
/// capability, and never for a release.
///
/// A node announces them in its metadata and in the hello of each link. Only the hello is exact:
/// metadata may be that of an earlier process, and lacks this field for a moment if an
/// incompatible node has forwarded it.
public struct Capabilities: OptionSet, Sendable {
    public let rawValue: UInt64

    public init(rawValue: UInt64) { self.rawValue = rawValue }

    /// The node reads views with a `StoreView`, and uses that store. Without this it gets no link.
    public static let store = Self(rawValue: 1 << 4)
    /// The node imports the files of a stopped cluster (`StorePhase.importing`).
    public static let importer = Self(rawValue: 1 << 5)
    /// The node posts an event to the site when the store's primary asks for that.
    public static let courier = Self(rawValue: 1 << 6)
    /// The server reads whom a seeking user must not meet, that a connection is beyond a limit, and
    /// a table's link.
    public static let extendedSessions = Self(rawValue: 1 << 7)

    /// Nodes of release 0.4.0 test the four lower bits, and link only to a node that has bit 0.
    public static let ofRelease04 = Self(rawValue: 0b1111).union(.store)
    /// Those of this program.
    public static let ours: Self = [.ofRelease04, .importer, .courier, .extendedSessions]

    /// The capabilities of a record that lacks the field. No other code compares releases.
    public init(impliedBy version: String) {
        self = ["0.1.", "0.2.", "0.3."].contains(where: version.hasPrefix) ? [] : .ofRelease04
    }
}
