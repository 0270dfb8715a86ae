public import Core

/// Names the version of the cluster's configuration that a view puts in force (docs/decisions/configuration.md).
public struct ConfigurationStamp: Hashable, Codable, Sendable {
    /// Rises with each version that a view names, also if no setting has changed.
    public let revision: UInt64
    public let digest: ContentDigest

    public init(revision: UInt64, digest: ContentDigest) {
        self.revision = revision
        self.digest = digest
    }

    public func encode(into writer: inout WireWriter) {
        writer.fixed(revision)
        digest.encode(into: &writer)
    }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        revision = try reader.fixed()
        digest = try ContentDigest(from: &reader)
        guard revision < GossipLimits.countedMax else { throw .badValue }
    }
}

/// Identifies a byte string by its BLAKE2b-128 hash.
public struct ContentDigest: Hashable, Comparable, Codable, Sendable {
    private let high: UInt64
    private let low: UInt64

    public init(of bytes: [UInt8]) {
        let hash = ShortHash.bytes(of: bytes)
        high = hash.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        low = hash.suffix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }

    public func encode(into writer: inout WireWriter) { writer.fixed(high, low) }

    @_lifetime(reader: copy reader)
    public init(from reader: inout WireReader) throws(WireError) {
        high = try reader.fixed()
        low = try reader.fixed()
    }

    public static func < (one: Self, other: Self) -> Bool {
        (one.high, one.low) < (other.high, other.low)
    }
}

/// A node's request that the next view names another version of the configuration.
public struct ConfigurationRequest: Equatable, Sendable {
    /// The number of the view whose voters have stored the version. Only the view after it may name the version.
    public let view: UInt64
    public let stamp: ConfigurationStamp

    public init(view: UInt64, stamp: ConfigurationStamp) {
        self.view = view
        self.stamp = stamp
    }
}

extension View {
    /// Nil until the cluster has agreed on a configuration.
    public var configuration: ConfigurationStamp? { store?.configuration }

    /// This view with the configuration of another one, if that is the later one.
    ///
    /// A node of the previous release passes a view on without its configuration.
    public func keepingConfiguration(of other: View?) -> View {
        guard var store, let stamp = other?.configuration,
            stamp.revision > configuration?.revision ?? 0
        else { return self }
        store.configuration = stamp
        return View(
            number: number, lineage: lineage, servers: servers, voters: voters, store: store)
    }
}
