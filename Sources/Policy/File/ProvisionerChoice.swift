package import YAML

/// The provisioner that starts and stops instances, with its settings.
package struct ProvisionerChoice: Equatable, Sendable {
    package var type: Kind
    /// The other settings of the provisioner, which reads them itself.
    package var settings: YAMLNode?

    package enum Kind: String, CaseIterable, Sendable {
        case process, systemd, command, docker, kubernetes, nomad, ecs

        /// The default of `failedAction.readyWithin`. A container engine may have to pull the image
        /// or add a host first, and the scaler can measure only the starts that it lets finish.
        var readyWithin: Duration {
            switch self {
            case .process, .systemd, .command: .seconds(60)
            case .docker, .kubernetes, .nomad, .ecs: .seconds(600)
            }
        }
    }
}
