import Glibc
import Policy
import Provisioners
import Scaler
import YAML

/// Reads scaling policies from files.
enum PolicyFile {
    /// Reads a policy and the time zones that it names. Throws a `Failure` with the place of the
    /// error.
    static func read(_ path: String) throws(Failure) -> ScalingPolicy {
        try checkSize(path)
        let bytes: [UInt8]
        do throws(SettingsError) { bytes = try TextFile.read(path) } catch { throw Failure(error) }
        return try parse(bytes, path)
    }

    /// The policy that is part of the program.
    static func builtIn() throws(Failure) -> ScalingPolicy {
        try parse(DefaultPolicy.bytes, DefaultPolicy.name)
    }

    /// Throws if the policy's provisioner does not exist, is configured wrongly, or can't launch the
    /// policy's version or its balancers.
    static func checkProvisioner(of policy: ScalingPolicy) throws(Failure) {
        do throws(YAMLError) {
            let plan = try ProvisionerPlan(policy.provisioner)
            if let mark = policy.rollout?.versionMark,
                let reason = policy.rollout?.version.flatMap(plan.refusal(ofVersion:))
            {
                throw YAMLError(at: mark, reason)
            }
            if let mark = policy.balancers?.mark, !plan.launchesBalancers {
                let type = policy.provisioner.type.rawValue
                throw YAMLError(
                    at: mark,
                    "balancers: the provisioner \(type) launches none; command and process do")
            }
            _ = try policy.provisioner.dns.map(DNSPlan.init)
        } catch { throw Failure(.badConfiguration, error.description) }
    }

    static func parse(_ bytes: [UInt8], _ name: String) throws(Failure) -> ScalingPolicy {
        do throws(YAMLError) {
            return try ScalingPolicy(
                bytes.span, file: name, hasZones: access("\(zones)/Etc/UTC", R_OK) == 0, zone: zone)
        } catch { throw Failure(.failed, error.description) }
    }

    /// Refuses a file that is far too large without reading it.
    private static func checkSize(_ path: String) throws(Failure) {
        var status = stat()
        let bytesMax = YAMLLimits().bytesMax
        guard stat(path, &status) == 0, status.st_size > bytesMax else { return }
        throw Failure(
            .failed, "\(path):1:1: \(status.st_size) bytes, above the limit of \(bytesMax)")
    }

    /// The system's compiled time zones, from the package tzdata.
    private static let zones = "/usr/share/zoneinfo"

    /// The data of a time zone. The policy has checked that the name is safe in a path.
    private static func zone(_ name: String) -> [UInt8]? { try? TextFile.read("\(zones)/\(name)") }
}
