package import Keys
package import Provisioners

/// Identifies the invitation of one launch in the scalers' shared state. That state must contain no secrets, so it
/// can't hold the invitation itself.
///
/// Each scaler derives the invitation from the ticket and the cluster's key, so it outlasts a takeover. The ticket
/// ends when a machine has used it, and with its launch.
package struct LaunchTicket: Equatable, Sendable {
    package let instance: InstanceID
    let number: UInt64

    /// It changes with the cluster's key: an operator who replaces a leaked key must not leave a way to the new one.
    package func secret(under keyring: Keyring) -> Key? {
        keyring.primary.derived(number, context: "hokmjoin")
    }
}
