import ClusterConfiguration
internal import Core

enum ConfigurationFuzz {
    /// What was decoded must be equal after it was encoded and decoded again.
    static func decode(_ bytes: [UInt8]) {
        if let message = try? ConfigurationMessage(decoding: bytes.span.bytes) {
            let encoded = message.encode()
            let again = try? ConfigurationMessage(decoding: encoded.span.bytes)
            precondition(again == message, "encoding changed a message")
        }
        if let version = ConfigurationVersion(bytes: bytes) {
            precondition(
                ConfigurationVersion(bytes: version.bytes) == version, "encoding changed a version")
            _ = version.values(of: 1)
        }
        if let stored = StoredConfiguration(bytes: bytes) {
            precondition(
                StoredConfiguration(bytes: stored.bytes) == stored, "encoding changed a stored copy"
            )
        }
    }
}
