import Platform
import Policy
import Scaler
import TestSupport
import Testing

@Suite struct DefaultPolicyTests {
    private let shipped = String(decoding: DefaultPolicy.bytes, as: UTF8.self)

    private func read(_ text: String) throws -> ScalingPolicy {
        try ScalingPolicy(Array(text.utf8).span, file: "p", hasZones: false) { _ in nil }
    }

    @Test func `the shipped policy is in the binary, and is valid`() throws {
        #expect(shipped.contains("kind: ScalingPolicy") && shipped.hasSuffix("\n"))
        _ = try read(shipped)
    }

    /// The examples have the settings of the file that release 0.4.0 has shipped.
    @Test(arguments: ["config/policy.yaml", "packaging/examples/policies.yaml"])
    func `a shipped file is recognised until it is edited`(path: String) throws {
        let text = File.content("\(Checkout.root)/\(path)")
        #expect(DefaultPolicy.isShipped(try read(text)))
        #expect(!DefaultPolicy.isShipped(try read(text.replacing("max: 20", with: "max: 30"))))
    }

    @Test(arguments: ["config/policy.yaml", "packaging/examples/policies.yaml"])
    func `the settings of a file make a file with the same meaning`(path: String) throws {
        let policy = try read(File.content("\(Checkout.root)/\(path)"))
        let text = PolicySetting.file(of: policy.settings)
        let again = try read(text)
        #expect(PolicySetting.file(of: again.settings) == text && !text.contains("#"))
        #expect(again.limits == policy.limits && again.choices == policy.choices)
        #expect(again.provisioner.type == policy.provisioner.type)
    }

    @Test func `keys with dots, empty sections and lists keep their place`() throws {
        let text =
            shipped
            + "dns: {command: [a, 'b c'], addresses: {m1.example.org: [10.0.0.1]}}\nrollout: {}\n"
        let settings = try read(text).settings
        let names = settings.suffix(3).map(\.name)
        #expect(names == ["dns.command", "dns.addresses.m1.example.org", "rollout"])
        #expect(
            try read(PolicySetting.file(of: settings)).settings.map(\.path) == settings.map(\.path))
    }

    @Test func `a key that is a value in one file and a section in another is refused`() throws {
        let settings = try read(shipped).settings + [PolicySetting(path: "limits", text: " {}")]
        #expect(throws: (any Error).self) { try read(PolicySetting.file(of: settings)) }
    }
}
