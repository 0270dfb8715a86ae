import FoundationEssentials
import Game
import Gateway
import Keys
import Policy
import Provisioners
import Rooms
import TestSupport
import Testing
import YAML

@testable import hokmd

@Suite struct SettingsTests {
    /// Settings from all three sources; the file is called `f`.
    private func settings(
        _ flags: [String] = [], variables: [String: String] = [:], file: String = ""
    ) throws(SettingsError) -> Settings {
        let flags = file.isEmpty ? flags : flags + ["--config", "f"]
        return try Settings(flags: flags, variable: { variables[$0] }) { _ in Array(file.utf8) }
    }

    private func refusal(
        _ flags: [String] = [], variables: [String: String] = [:], file: String = ""
    ) -> String? {
        do throws(SettingsError) {
            _ = try settings(flags, variables: variables, file: file)
            return nil
        } catch {
            return error.description
        }
    }

    @Test func `without options the defaults apply`() throws {
        #expect(try settings() == Settings())
        #expect(try settings(file: "# only a comment\n").players == Settings().players)
    }

    @Test func `durability move needs a disk of its own or a cluster to join`() {
        #expect(refusal(file: "durability: move")?.contains("set state-dir, or join") == true)
        #expect(refusal(["--durability", "move", "--state-dir", "d"]) == nil)
        #expect(refusal(["--durability", "move", "--join", "a:1"]) == nil)
    }

    @Test func `a launched server has its scaler's durability, but no store`() throws {
        let scaler = try settings(["--durability", "move", "--state-dir", "d"])
        let server = try settings(
            ["--join", "a:1"], variables: [Settings.inheritedVariable: scaler.inheritedText])
        #expect(scaler.storeFolder == "d" && server.storeFolder == nil)
        #expect(server.rooms.durability == .move)
        #expect(try settings(["--durability", "off", "--state-dir", "d"]).storeFolder == nil)
    }

    @Test func `a server that the scaler starts keeps as many copies as this one`() throws {
        let settings = try settings(["--replicas", "3"])
        guard case .process(let plan) = try ProvisionerPlan(settings.scalingPolicy().provisioner)
        else { preconditionFailure("the shipped policy starts processes") }
        let template = settings.serverTemplate(plan)
        let index = try #require(template.flags.firstIndex(of: "--replicas"))
        #expect(template.flags[index + 1] == "3")
    }

    @Test func `a flag overrides the variable, which overrides the file`() throws {
        let file = "loops: 1\nbots: easy\nlog-level: error\n"
        let variables = ["HOKMD_LOOPS": "2", "HOKMD_BOTS": "strong"]
        let all = try settings(["--loops", "3"], variables: variables, file: file)
        #expect(all.loops == 3)
        #expect(all.rooms.botStrength == .strong)
        #expect(all.logLevel == .error)
    }

    @Test func `the variable can name the file`() throws {
        let settings = try Settings(
            flags: [], variable: { $0 == "HOKMD_CONFIG" ? "other.yaml" : nil }
        ) { path in Array("name: \(path)".utf8) }
        #expect(settings.name?.text == "other.yaml")
    }

    @Test func `unknown variables are found, except those of the scaler`() {
        let names = [
            "PATH", "HOKMD_PLAYRES", "HOKMD_PLAYERS", "HOKMD_TESTING", "HOKMD_INSTANCE_SCOPE",
            "HOKMD_TIME_SCALE", "HOKMD_ADMIN_TOKEN_FILE",
        ]
        #expect(EnvironmentVariables.unknown(among: names) == ["HOKMD_PLAYRES"])
        #expect(EnvironmentVariables.names.contains("PATH"))
    }

    @Test func `a join address with port 0 is refused`() throws {
        #expect(refusal(["--join", "a:0"])?.contains("a port from 1") == true)
        #expect(try settings(["--join", "a:1"]).join.map(\.text) == ["a:1"])
    }

    @Test func `a value can stand behind an equals sign`() throws {
        #expect(
            try settings(["--players=[::1]:0", "--echo"]).players == HostPort(host: "::1", port: 0))
        #expect(try settings(["--echo=false"], file: "echo: true").echo == false)
    }

    @Test
    func `a list is a repeated flag, commas, or a list in the file, and is replaced as a whole`()
        throws
    {
        let file = "allow-origin: [https://a.example, http://b.example:81]"
        #expect(
            try settings(file: file).origins.map(\.text)
                == ["https://a.example", "http://b.example:81"])
        let variables = ["HOKMD_ALLOW_ORIGIN": "https://c.example:443/,https://D.example"]
        #expect(
            try settings(variables: variables, file: file).origins.map(\.text)
                == ["https://c.example", "https://d.example"])
        let flags = ["--allow-origin", "*", "--allow-origin", "https://e.example"]
        #expect(
            try settings(flags, variables: variables, file: file).origins.map(\.text)
                == ["*", "https://e.example"])
    }

    @Test(
        arguments: [
            (["--plyers", "x"], "unknown flag '--plyers'; did you mean --players?"),
            (["--quux"], "unknown flag '--quux'; hokmd help options lists them"),
            (["--players"], "--players needs a value: --players HOST:PORT"),
            (["--players", "--echo"], "--players needs a value: --players HOST:PORT"),
            (["--loops", "1", "--loops", "2"], "--loops is given twice"),
            (["--loops", "many"], "--loops: 'many' where a whole number is expected"),
            (["--loops", "257"], "--loops: 257 is not between 0 and 256"),
            (
                ["--loops", "99999999999999999999"],
                "--loops: '99999999999999999999' where a whole number is expected"
            ),
            (["--echo=maybe"], "--echo: 'maybe' where true or false is expected"),
            (
                ["--bots", "godlike"],
                "--bots: 'godlike' where one of easy|normal|strong is expected"
            ),
            (
                ["--mode", "none"],
                "--mode: 'none' where one of server|balancer|scaler|all is expected"
            ),
            (["start"], "'start' is neither a command nor a flag; see hokmd --help"),
            (["statu"], "'statu' is neither a command nor a flag; did you mean hokmd status?"),
            (
                ["server"],
                "'server' is neither a command nor a flag; to run a node in this mode, use: hokmd --mode server"
            ),
            (
                ["version"],
                "'version' is neither a command nor a flag; write it with two hyphens: --version"
            ),
            (
                ["—loops", "1"],
                "'—loops' is neither a command nor a flag; write it with two hyphens: --loops"
            ),
            (
                ["-loops=1"],
                "'-loops=1' is neither a command nor a flag; write it with two hyphens: --loops"
            ),
            (["--join", ""], "--join: '' where HOST:PORT is expected"),
            (
                ["--join", "http://s1.example:7946/"],
                "--join: 'http://s1.example:7946/' is a URL where HOST:PORT is expected, as in 's1.example:7946'"
            ),
            (
                ["--players", "https://play.example"],
                "--players: 'https://play.example' is a URL where HOST:PORT is expected, as in 'play.example:PORT'"
            ),
            (
                ["--name", ""],
                "--name: '' where a name of letters, digits, '.', '_' and '-' is expected"
            ),
            (
                ["--name", "a\u{1B}[2J"],
                "--name: 'a\\u{1b}[2J' where a name of letters, digits, '.', '_' and '-' is expected"
            ),
            (["--bot-think", "2s..1s"], "--bot-think: '2s..1s' has the longer time first"),
            (["--hold", "0"], "--hold: 0 is not between 1s and 10m"),
            (["--drain-spread", "1"], "--drain-spread: '1' where a time, as in 30s, is expected"),
            (
                ["--proxy-protocol-from", "10.0.0.1/8"],
                "--proxy-protocol-from: '10.0.0.1/8' where a network, as in 10.0.0.0/8 or 2001:db8::/32, is expected"
            ),
        ] as [([String], String)])
    func `a bad flag is refused in one line`(flags: [String], expected: String) {
        #expect(refusal(flags) == expected)
    }

    @Test(arguments: [
        ("plyers: x", "f:1:1: unknown key 'plyers'; did you mean players?"),
        ("# c\nloops: -1", "f:2:8: loops: -1 is not between 0 and 256"),
        ("players: 8080", "f:1:10: players: '8080' where HOST:PORT is expected"),
        (
            "allow-origin: [https://a.b,\n  https://a/b]",
            "f:2:3: allow-origin: 'https://a/b' where an origin such as https://play.example.org is expected"
        ),
        ("allow-origin:", "f:1:14: nothing where a list is expected"),
        ("allow-origin: {a: b}", "f:1:15: keys with values where a list is expected"),
        ("name:", "f:1:6: nothing where text is expected"),
        ("name: [a]", "f:1:7: a list where text is expected"),
        ("echo: y", "f:1:7: echo: 'y' where true or false is expected"),
        ("loops: 1\nloops: 2", "f:2:1: key 'loops' is already set in line 1"),
        (
            "config: x",
            "f:1:1: unknown key 'config'; known here: "
                + Settings.table.filter(\.inFile).map(\.name).joined(separator: ", ")
        ),
        ("- loops", "f:1:1: a list where keys with values is expected"),
        (
            "loops: 1\n\tbots: easy",
            "f:2:1: found a tab character that violates indentation, while scanning a plain scalar from line 1"
        ),
    ])
    func `a bad file is refused with line, column and reason`(file: String, expected: String) {
        #expect(refusal(file: file) == expected)
    }

    @Test func `a bad variable is refused by its name, an empty one is not there`() {
        #expect(
            refusal(variables: ["HOKMD_LOG_LEVEL": "loud"])
                == "HOKMD_LOG_LEVEL: 'loud' where one of trace|debug|info|notice|warning|error|critical is expected"
        )
        #expect(refusal(variables: ["HOKMD_LOG_LEVEL": ""]) == nil)
    }

    @Test func `errors on the command line are reported before errors in the file`() {
        #expect(refusal(["--loops", "x"], file: "quux: 1")?.hasPrefix("--loops") == true)
    }

    @Test(arguments: Settings.table.map(\.name))
    func `each option's name, variable and default go together`(name: String) throws {
        let setting = try #require(Settings.table.first { $0.name == name })
        #expect(name.allSatisfy { $0.isLowercase || $0 == "-" })
        #expect(Settings.table.count { $0.name == name || $0.variable == setting.variable } == 1)
        #expect((setting.defaultText == nil) != (setting.absent == nil))
        guard let text = setting.defaultText else { return }
        var expected = Settings()
        expected.places = [name: .argument(setting.flag)]
        #expect(try settings([setting.flag + "=" + text]) == expected)
    }

    @Test func `each option of earlier releases still exists`() {
        let released = """
            mode config name cluster join gossip link advertise advertise-gossip-port
            advertise-link-port zone region region-copies key-file state-dir bootstrap-expect players
            admin admin-token-file audit-log audit-files policy dry-run tls-cert tls-key players-tls
            loops capacity replicas weight standby connections-max
            connections-per-address-max rooms-per-address-max wrong-codes-per-address-max word-filter
            allow-origin proxy-protocol-from proxy-protocol hold drain-spread bots bot-think echo
            log-level log-format
            """
        let names = Set(released.split(whereSeparator: \.isWhitespace).map(String.init))
        #expect(names.subtracting(Settings.table.map(\.name)) == [])
    }

    @Test func `proxies and times reach the player port`() throws {
        let settings = try settings([
            "--proxy-protocol-from", "10.0.0.0/8", "--proxy-protocol-from", "::1", "--hold", "5s",
            "--proxy-protocol", "never",
        ])
        #expect(settings.gatewayLimits.proxies.map(\.description) == ["10.0.0.0/8", "::1/128"])
        #expect(settings.gatewayLimits.holdTimeMax == .seconds(5))
    }

    @Test func `a stop is spread as told, but in mode all it is over within five seconds`() throws {
        let balancer = try settings(["--mode", "balancer", "--drain-spread", "20s"])
        #expect(balancer.playersSpread == .seconds(20))
        #expect(balancer.stopTimeMax > .seconds(20) + balancer.gatewayLimits.closeTimeMax * 2)
        #expect(try settings(["--mode", "balancer"]).playersSpread == .seconds(10))
        let all = try settings(["--drain-spread", "20s"])
        #expect(all.playersSpread + all.gatewayLimits.closeTimeMax * 2 < all.stopTimeMax)
        #expect(all.stopTimeMax < .seconds(5))
        #expect(try settings(["--drain-spread", "0"]).playersSpread == .zero)
    }

    @Test func `the former option tls-own-records is ignored`() throws {
        #expect(
            try settings(["--tls-own-records=false"], file: "tls-own-records: false")
                == settings(file: "{}"))
    }

    @Test func `the commented default file says what the defaults are`() throws {
        #expect(Settings.shippedFile.contains("\n# mode: all\n"))
        #expect(Settings.shippedFile.split(separator: "\n").allSatisfy { $0.hasPrefix("#") })
        #expect(try settings(file: Settings.shippedFile) == (try settings(file: "{}")))
        #expect(Settings.shippedFile.split(separator: "\n").allSatisfy { $0.count <= 100 })
    }

    @Test func `a canary's weight is its part of the new rooms, and of those that move`() throws {
        var settings = Settings()
        let keyring = Keyring(primary: try #require(Key.generate()))
        func rooms() -> UInt32 {
            settings.gossip(name: "s1", keyring: keyring, version: "1").metadata.capacity
        }
        #expect(settings.rooms.weight == 100 && rooms() == 1_250)
        settings.rooms.weight = 10
        #expect(settings.rooms.weight == 10 && rooms() == 125)
        settings.rooms.capacity = 4
        #expect(rooms() == 1)
    }
}

extension Settings: Equatable {
    /// A description contains every stored property, also those of `rooms` and `gatewayLimits`.
    static func == (left: Self, right: Self) -> Bool { "\(left)" == "\(right)" }

    static let shippedFile = String(
        decoding: FileManager.default.contents(atPath: Checkout.root + "/config/hokmd.yaml")
            ?? Data(),
        as: UTF8.self)
}
