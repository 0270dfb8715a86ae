@testable import Provisioners
@testable import Scaler

/// A provisioner under test, with a view of its servers that does not depend on the provisioner.
struct ContractSubject {
    var settings: ScalerSettings
    /// Returns a new provisioner for the same servers.
    var makeProvisioner: () throws -> any Provisioner
    /// The names of the servers that run, twice if two have the same name.
    var running: () throws -> [String]
    /// How many servers were ever started.
    var starts: () -> Int
    var crash: (String) async throws -> Void
}

extension Provisioner {
    func launch(_ name: String, version: String? = nil) async throws(ProvisionerError) {
        _ = try await launch(
            LaunchRequest(
                InstanceID(name), version: version, labels: ["cluster": "hokm"],
                join: ["127.0.0.1:7"]))
    }

    /// Launches a server as a rollout does.
    func roll(out version: String, on name: String) async throws(ProvisionerError) {
        var request = LaunchRequest(
            InstanceID(name), version: version, options: ["standby": "true"])
        request.isVersionRequired = true
        _ = try await launch(request)
    }

    func listedNames() async throws(ProvisionerError) -> [String] {
        try await list().map(\.id).sorted().map(\.name)
    }
}
