internal import Core
internal import EmbeddedFiles
package import Policy

/// The default scaling policy, which is embedded in the program. A scaler uses it if no file is
/// given.
package enum DefaultPolicy {
    /// Its name in reports and error messages.
    package static let name = "built-in policy"

    package static var bytes: [UInt8] { Embedded.policy }

    /// The digests of the files that were shipped from releases 0.1.0, 0.3.0, 0.5.0 and 0.6.0 on. An upgrade leaves
    /// the file in place, so a change of the shipped settings adds a digest.
    private static let digests: Set<UInt64> = [
        0x93bf_b7c8_879a_412c, 0x5100_a25c_002d_0bf5, 0x1475_dc86_a502_a01c,
        0xf61d_7cca_26cd_a989, 0x4c0a_0aa1_3fa3_12d2,
    ]

    /// Whether a policy file is still as it was shipped, apart from its comments and its provisioner.
    package static func isShipped(_ policy: ScalingPolicy) -> Bool {
        let text = PolicySetting.file(of: policy.settings.filter { !$0.isOfProvisioner })
        return digests.contains(ShortHash.number(of: Array(text.utf8)))
    }
}
