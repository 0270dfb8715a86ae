import Rooms
import Testing

@testable import hokmd

@Suite struct InheritedSettingsTests {
    private func server(
        of scaler: [String], _ flags: [String] = [], variables: [String: String] = [:],
        file: String = ""
    ) throws -> Settings {
        let text = try Settings(flags: scaler, variable: { _ in nil }) { _ in [] }.inheritedText
        #expect(text.allSatisfy { $0.isASCII && !" *?[$\"'#\\".contains($0) })
        let variables = variables.merging([Settings.inheritedVariable: text]) { own, _ in own }
        return try Settings(flags: flags + ["--config", "f"], variable: { variables[$0] }) {
            Array(($0 == "f" ? file : text).utf8)
        }
    }

    @Test(arguments: [[:], [Settings.inheritedVariable: "/run/hokmd/hokmd-inherited"]])
    func `a server elsewhere gets the scaler's options, but not those of its machine`(
        variables: [String: String]
    ) throws {
        let scaler = [
            "--loops", "3", "--bot-think", "0", "--zone", "a",
            "--key-file", "k", "--weight", "5",
        ]
        let server = try server(of: scaler, variables: variables)
        #expect(
            server.loops == 3
                && server.rooms.botThinkTime != Settings().rooms.botThinkTime)
        #expect(server.zone == nil && server.keyFile == nil && server.rooms.weight == 100)
    }

    @Test func `the server's own values take precedence, except the defaults in its file`() throws {
        let server = try server(
            of: ["--loops", "3", "--capacity", "7", "--replicas", "3"],
            ["--loops", "0"], variables: ["HOKMD_REPLICAS": "2"],
            file: "capacity: 9")
        #expect(server.loops == 0 && server.rooms.replicas == 2 && server.rooms.capacity == 9)
    }

    @Test func `a server's own tokens and audit log replace the scaler's`() throws {
        let scaler = ["--admin-token-file", "/no such/توکن,100%", "--audit-log", "a"]
        let bare = try server(of: scaler)
        #expect(bare.isAdminLocked && bare.auditsAtScaler && bare.auditLog == nil)
        let own = try server(of: scaler, ["--admin-token-file", "t", "--audit-log", "b"])
        #expect(!own.isAdminLocked && !own.auditsAtScaler)
    }

    @Test func `options and values of a newer scaler are ignored`() throws {
        let text = "future=1,bots=perfect,mode=all,=,loops,capacity=%37%"
        var expected = Settings()
        expected.config = try FilePath(text: "f")
        var read = try server(of: [], variables: [Settings.inheritedVariable: text])
        read.places = [:]
        #expect(read == expected)
    }
}
