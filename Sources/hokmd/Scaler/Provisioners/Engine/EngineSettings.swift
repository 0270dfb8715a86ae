package import YAML

/// The settings of a provisioner that runs servers through the API of a container engine.
package protocol EngineSettings: Equatable, Sendable {
    /// Reads the `provisioner` mapping of the policy file. It uses no file, network or environment,
    /// so that `hokmd policy check` works on any machine.
    init(_ node: YAMLNode) throws(YAMLError)

    /// An upper limit for the duration of any call of the provisioner, retries included.
    var answersWithin: Duration { get }

    /// Adjusts the scaler's settings to what the engine can do.
    func adjust(_ settings: inout ScalerSettings)

    func makeProvisioner(in context: ProvisionerContext) -> any Provisioner
}
