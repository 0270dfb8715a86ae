package import YAML

/// The settings of the `ecs` provisioner.
package struct ECSSettings: EngineSettings {
    package init(_ node: YAMLNode) throws(YAMLError) {
        throw YAMLError(
            at: (node["type"] ?? node).mark,
            "ecs is not supported yet; process, systemd and command are")
    }

    package var answersWithin: Duration { .zero }

    package func adjust(_ settings: inout ScalerSettings) {}

    package func makeProvisioner(in context: ProvisionerContext) -> any Provisioner {
        preconditionFailure("these settings can't be created")
    }
}
