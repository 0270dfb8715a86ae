package import YAML

/// The settings of the `nomad` provisioner.
package struct NomadSettings: EngineSettings {
    package init(_ node: YAMLNode) throws(YAMLError) {
        throw YAMLError(
            at: (node["type"] ?? node).mark,
            "nomad is not supported yet; process, systemd and command are")
    }

    package var answersWithin: Duration { .zero }

    package func adjust(_ settings: inout ScalerSettings) {}

    package func makeProvisioner(in context: ProvisionerContext) -> any Provisioner {
        preconditionFailure("these settings can't be created")
    }
}
