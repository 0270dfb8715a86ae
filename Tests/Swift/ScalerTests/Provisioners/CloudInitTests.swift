import Testing
import YAML

@testable import Provisioners

@Suite struct CloudInitTests {
    private func file(package: String?, version: String? = nil) throws -> YAMLNode {
        let request = LaunchRequest(
            InstanceID("auto-b7"), version: version,
            options: ["instance-inherited": "audit-log=%2Fa"])
        let invitation = LaunchRequest.Invitation(
            secret: "c2VjcmV0", scalers: ["[::1]:7946"], version: "0.6.0")
        let text = CloudInit(request: request, invitation: invitation, package: package).text
        return try #require(try YAMLNode.parse(text, file: "user-data"))
    }

    private func commands(_ file: YAMLNode) throws -> [String] {
        try #require(file["runcmd"]).sequence().map { try $0.string() }
    }

    @Test func `a machine installs the version of a rollout, or else that of the scaler`() throws {
        let url = "https://example.org/it's/hokmd_{version}.deb"
        let usual = try commands(file(package: url))[0]
        #expect(
            usual.contains(
                #"download-file 'https://example.org/it'\''s/hokmd_0.6.0.deb' /run/hokmd.deb"#))
        let named = try commands(file(package: url, version: "0.7.0"))[0]
        #expect(named.contains("= '0.7.0' ]; do") && named.contains("hokmd_0.7.0.deb"))
        let fromSources = try commands(file(package: nil))[0]
        #expect(
            fromSources.hasPrefix("until command -v hokmd; do") && !fromSources.contains("download")
        )
    }

    @Test func `the service gets the inherited options as they are`() throws {
        let written = try #require(file(package: nil)["write_files"]).sequence()
        #expect(
            try written.first?["content"]?.string()
                == "[Service]\nEnvironment=HOKMD_INSTANCE_INHERITED=audit-log=%%2Fa\n")
    }
}
