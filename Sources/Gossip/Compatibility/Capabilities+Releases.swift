// Nodes before release 0.4.0 announce no capabilities. No other code compares releases.
extension Capabilities {
    public static let ofRelease03: Self = .keepers

    /// The capabilities that every node of this version has.
    init(impliedBy version: String) {
        self = version.hasPrefix("0.1.") || version.hasPrefix("0.2.") ? [] : .ofRelease03
    }
}
