internal import EmbeddedFiles

/// The default scaling policy, which is embedded in the program. A scaler uses it if no file is
/// given.
package enum DefaultPolicy {
    /// Its name in reports and error messages.
    package static let name = "built-in policy"

    package static var bytes: [UInt8] { Embedded.policy }
}
