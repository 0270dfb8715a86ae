package import Keys
package import Link
package import Policy
package import Provisioners

/// The settings and connections that a scaler is started with.
package struct ScalerOptions: Sendable {
    package var configuration: ScalerConfiguration
    /// The path of this machine's policy file, or the name of the built-in policy.
    package var policySource: String
    /// The provisioners of the cluster's earlier versions, the latest first. They may still have servers.
    package var formerPlans: [ProvisionerPlan] = []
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
        configuration: ScalerConfiguration, policySource: String, stateFolder: String?,
        identity: LinkIdentity, keyring: Keyring, hasRooms: Bool, ports: ScalerPorts
    ) {
        self.configuration = configuration
        self.policySource = policySource
        self.stateFolder = stateFolder
        self.identity = identity
        self.keyring = keyring
        self.hasRooms = hasRooms
        self.ports = ports
    }
}

/// What a scaler follows of the cluster's configuration.
package struct ScalerConfiguration: Equatable, Sendable {
    package var policy: ScalingPolicy
    /// Those for the policy's provisioner.
    package var settings: ScalerSettings
    /// The node on which the policy was changed last; nil if that is not known.
    package var author: String?
    /// Why the present content of this machine's policy file is not in force; nil if it is, or has no edit.
    package var refusal: String?
    /// Whether this scaler can't use the cluster's policy, so that `policy` is an earlier one.
    package var isOutdated = false

    package init(policy: ScalingPolicy, settings: ScalerSettings) {
        self.policy = policy
        self.settings = settings
    }
}
