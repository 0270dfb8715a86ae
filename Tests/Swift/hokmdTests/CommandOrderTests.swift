import ArgumentParser
import Testing

@testable import hokmd

@Suite struct CommandOrderTests {
    @Test(arguments: [
        ("keys --admin a:1 list", "keys list --admin a:1"),
        ("keys --admin a:1 --json use 12", "keys use --admin a:1 --json 12"),
        ("--admin a:1 keys list", "keys list --admin a:1"),
        ("--json --admin a:1 status", "status --json --admin a:1"),
        ("--config f check --players a:1", "check --config f --players a:1"),
        ("policy --json check f", "policy check --json f"),
        ("policy --trace record --policy p backtest", "policy backtest --trace record --policy p"),
        ("audit --key-file k verify f", "audit verify --key-file k f"),
    ])
    func `options may stand before the command`(given: String, expected: String) throws {
        let ordered = CommandOrder.ordered(given.split(separator: " ").map(String.init))
        #expect(ordered.joined(separator: " ") == expected)
        _ = try Hokmd.parseAsRoot(ordered)
    }

    @Test(arguments: [
        "", "--mode all --name status", "--name check --plyers x", "--admin a:1 start", "--help",
        "keys --admin a:1", "keys --admin-token-file list", "status --admin a:1", "drain keys",
        "announce --admin a:1 status", "--join a:1 b:2",
    ])
    func `everything else stays in its order`(given: String) {
        let arguments = given.split(separator: " ").map(String.init)
        #expect(CommandOrder.ordered(arguments) == arguments)
    }

    @Test func `a command that lacks something says so in whichever order it is written`() {
        let ordered = CommandOrder.ordered(["keys", "--admin", "a:1", "use"])
        #expect(ordered == ["keys", "use", "--admin", "a:1"])
    }

    @Test func `a host's name that no node can have is noticed`() {
        #expect(SystemName(host: "s1.example.org").node == "s1")
        for host in ["münchen", "mina's pc", "", String(repeating: "a", count: 64)] {
            let name = SystemName(host: host)
            #expect(name.node == "localhost" && name.host == host)
        }
    }
}
