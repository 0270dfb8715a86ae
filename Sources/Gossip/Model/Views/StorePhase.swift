/// Whether the store has the cluster's data. The raw values are part of a view's format.
public enum StorePhase: UInt8, Sendable {
    case inUse = 0
    /// The data is still in the files of release 0.3.0 (docs/decisions/releases.md#import). The primary takes no
    /// command of a server, and sends no webhook.
    case importing = 2
}

extension View {
    /// Whether the cluster has been stopped or upgraded before its data was in the store.
    public var awaitsImport: Bool { store == nil || store?.phase == .importing }
}
