/// The clock by which a site dates its users' tokens.
package enum SiteClock {
    /// How far it may differ from the nodes' clocks.
    package static let leewaySeconds: UInt64 = 60
}
