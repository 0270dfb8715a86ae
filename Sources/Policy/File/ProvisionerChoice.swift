package import YAML

/// The provisioner that starts and stops instances, with its settings.
package struct ProvisionerChoice: Equatable, Sendable {
    package var type: Kind
    /// The other settings of the provisioner, which reads them itself.
    package var settings: YAMLNode?

    package enum Kind: String, CaseIterable, Sendable {
        case process, systemd, command, docker, kubernetes, nomad, ecs
    }
}
