internal import Core

/// Identifies the place where a provisioner has its machines, such as a cloud's project or a Docker host.
///
/// The scaler's state has it for each machine. It is a hash, because the settings may contain secrets.
package struct ProvisionerScope: Hashable, Sendable {
    package let text: String

    package init(text: String) { self.text = text }

    init(of words: [String]) {
        text = ShortHash.number(of: Array(words.joined(separator: "\0").utf8)).hexText
    }
}
