/// Whether the store has the cluster's data. The raw values are part of a view's format.
public enum StorePhase: UInt8, Sendable, CaseIterable {
    case inUse
    /// The same as `inUse`. Release 0.4.0 founds a cluster without servers in this phase.
    case unused
    /// The data is still in the files of release 0.3.0 (docs/decisions/releases.md#import). The primary takes no
    /// command of a server, and sends no webhook.
    case importing
    /// The store is in use, but nodes of release 0.4.0 are trying to go back to those files.
    case leaving
}

extension View {
    /// Whether the cluster has been stopped or upgraded before its data was in the store.
    public var awaitsImport: Bool { store == nil || store?.phase == .importing }
}

extension Metadata {
    /// Whether nodes of release 0.4.0 leave the store because of this member.
    public var holdsFormerFormat: Bool { wantsDowngrade || !canLink }
}
