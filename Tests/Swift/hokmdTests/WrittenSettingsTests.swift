import Game
import Gateway
import Rooms
import Testing

@testable import hokmd

/// Settings as people write them.
@Suite struct WrittenSettingsTests {
    private func settings(
        _ flags: [String] = [], variables: [String: String] = [:], file: String = ""
    ) throws -> Settings {
        try Settings(flags: flags + ["--config", "f"], variable: { variables[$0] }) { _ in
            Array(file.utf8)
        }
    }

    @Test(arguments: [
        "join: a:1, b:2", "join: 'a:1,b:2'", "join: [a:1, b:2]", "join: ['a:1, b:2']",
        "join: a:1 b:2", "join:\n- a:1\n- b:2", "join: >\n  a:1,\n  b:2\n",
    ])
    func `a list may be one text with commas or spaces`(file: String) throws {
        #expect(try settings(file: file).join.map(\.text) == ["a:1", "b:2"])
    }

    @Test func `a flag and a variable take lists in the same way`() throws {
        #expect(try settings(["--join", "a:1, b:2", "--join", "c:3"]).join.count == 3)
        let variables = ["HOKMD_JOIN": "a:1, b:2,", "HOKMD_ALLOW_ORIGIN": "*"]
        #expect(try settings(variables: variables).join.map(\.text) == ["a:1", "b:2"])
    }

    @Test func `a mistake in a list of one text is reported at the text`() {
        let error = #expect(throws: SettingsError.self) { try settings(file: "join: a:1, b") }
        #expect(error?.description == "f:1:7: join: 'b' where HOST:PORT is expected")
    }

    @Test func `IPv6 addresses need no quotation marks in the file`() throws {
        let file =
            "players: [::1]:80\njoin: [[::1]:1, a:2]\nproxy-protocol-from: [::1, ::/0]\nproxy-protocol: never"
        let settings = try settings(file: file)
        #expect(settings.players == HostPort(host: "::1", port: 80))
        #expect(settings.join.map(\.text) == ["[::1]:1", "a:2"])
        #expect(settings.gatewayLimits.proxies.map(\.description) == ["::1/128", "::/0"])
    }

    @Test(arguments: ["TRUE", "Yes", "on", "'true'"])
    func `truth values are read in the words that people use`(word: String) throws {
        #expect(try settings(file: "echo: \(word)").echo)
        #expect(try settings(variables: ["HOKMD_ECHO": "1"]).echo)
        #expect(try !settings(["--echo=No"], file: "echo: \(word)").echo)
    }

    @Test func `words may be in capitals, and a variable may end as Windows ends lines`() throws {
        let variables = ["HOKMD_BOTS": "Easy\r", "HOKMD_KEY_FILE": "/k\r"]
        let settings = try settings(
            ["--mode", "Server"], variables: variables, file: "log-level: WARNING")
        #expect(settings.mode == .server && settings.logLevel == .warning)
        #expect(settings.rooms.botStrength == .easy && settings.keyFile?.text == "/k")
    }

    @Test func `a node keeps the admin port of its file where HOKMD_ADMIN is for commands`() throws
    {
        let variables = ["HOKMD_ADMIN": "127.0.0.1:7802", "HOKMD_ADMIN_TOKEN_FILE": "/theirs"]
        let own = try settings(
            variables: variables, file: "admin: 127.0.0.1:7900\nadmin-token-file: /own")
        #expect(own.admin.port == 7900 && own.adminTokenFile?.text == "/own")
        #expect(own.unusedVariables == ["HOKMD_ADMIN", "HOKMD_ADMIN_TOKEN_FILE"])
        let told = try settings(
            ["--admin", "127.0.0.1:1"], variables: variables, file: "admin: 127.0.0.1:7900")
        #expect(told.admin.port == 1)
    }

    @Test(arguments: ["", "admin: 127.0.0.1:7801", Settings.shippedFile])
    func `HOKMD_ADMIN sets a node's port where the file only has the default`(file: String) throws {
        let variables = ["HOKMD_ADMIN": "127.0.0.1:7802", "HOKMD_ADMIN_TOKEN_FILE": "/t"]
        let settings = try settings(variables: variables, file: file)
        #expect(settings.admin.port == 7802 && settings.adminTokenFile?.text == "/t")
        #expect(settings.unusedVariables.isEmpty)
    }

    @Test(arguments: ["127.0.0.1:0", "0.0.0.0:9000", "[::]:9000"])
    func `HOKMD_ADMIN sets a node's port where no command could use it`(address: String) throws {
        let variables = ["HOKMD_ADMIN": address, "HOKMD_ADMIN_TOKEN_FILE": "/t"]
        let settings = try settings(
            variables: variables, file: "admin: 127.0.0.1:7900\nadmin-token-file: /own")
        #expect(settings.admin.text == address && settings.adminTokenFile?.text == "/t")
    }
}
