package import Keys
package import Link
package import Platform
package import Policy

/// The settings and connections that a scaler is started with.
package struct ScalerOptions: Sendable {
    package var policy: ScalingPolicy
    /// The policy's file, which is watched for changes; nil for the built-in policy.
    package var policyFile: String?
    /// The signature that the file had before it was read.
    package var policySignature: FileStamp?
    package var settings: ScalerSettings
    /// The folder for the state that a restarted scaler continues from; nil for none.
    package var stateFolder: String?
    package var identity: LinkIdentity
    package var keyring: Keyring
    /// Whether this process also runs rooms.
    package var hasRooms: Bool
    package var ports: ScalerPorts
    /// The options that launched servers inherit, as one word; empty if there are none.
    package var inherited = ""
    /// The same for servers that run on the scaler's machine.
    package var inheritedOnThisMachine = ""
    /// Whether other machines can join the cluster.
    package var hasKeyFile = false

    package init(
        policy: ScalingPolicy, policyFile: String?, policySignature: FileStamp?,
        settings: ScalerSettings, stateFolder: String?, identity: LinkIdentity, keyring: Keyring,
        hasRooms: Bool, ports: ScalerPorts
    ) {
        self.policy = policy
        self.policyFile = policyFile
        self.policySignature = policySignature
        self.settings = settings
        self.stateFolder = stateFolder
        self.identity = identity
        self.keyring = keyring
        self.hasRooms = hasRooms
        self.ports = ports
    }
}
