import JSON
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    @Suite struct AbuseTests {
        private let create =
            #""type":"create","name":"Ana","options":{"hosted":true}"#

        private func withNode(_ flags: [String], _ body: (ClusterNode) async throws -> Void)
            async throws
        {
            try await withCluster { add in
                let node = try await ClusterNode.start(
                    "a", mode: "all", ["--players", "127.0.0.1:0", "--dry-run"] + flags)
                add(node)
                try await body(node)
            }
        }

        @Test func `the word filter refuses names and chat, and follows its file`() async throws {
            let folder = try TemporaryFolder()
            defer { withExtendedLifetime(folder) {} }
            let file = "\(folder.path)/words.txt"
            try write("\u{FEFF}idiot\r\nاحمق", to: file)
            try await withNode(["--word-filter", file]) { node in
                let ana = try await Caller(node)
                let insult = #""type":"say","text":"ای احـمق""#
                #expect(try await ana.outcome(#""type":"quick","name":"1di0t""#) == "name_refused")
                #expect(try await ana.outcome(#""type":"quick","name":"ⁱᵈⁱᵒᵗ""#) == "name_refused")
                let room = try await ana.ask(create).text("room")
                let guest = try await Caller(node)
                _ = try await guest.ask(
                    #""type":"watch","room":"\#(room)","name":"Idiot""#)
                let shown = try await ana.next("the spectator") { $0["type"] == "spectators" }
                #expect(shown["count"] == 1 && shown["named"] == [])
                #expect(try await guest.outcome(#""type":"sit","name":"Idiot""#) == "name_refused")
                try write("fine\na*b\n", to: file)
                #expect(try await node.wait("word filter refused").contains("words.txt:2"))
                #expect(try await ana.outcome(insult) == "text_refused")
                try write("", to: file)
                try await node.wait("word filter reloaded", "entries=0")
                #expect(try await ana.outcome(insult) == "ok")
            }
        }

        @Test func `a check names a missing word list`() async throws {
            let outcome = try await hokmd(["check", "--word-filter", "/nonexistent/words.txt"])
            #expect(outcome.ending == .exit(1))
            #expect(outcome.errors.contains { $0.contains("word filter: /nonexistent/words.txt") })
        }

        @Test func `the limits count the networks that a trusted proxy names`() async throws {
            try await withNode([
                "--proxy-protocol-from", "127.0.0.0/8", "--proxy-protocol", "optional",
                "--rooms-per-address-max", "1",
                "--wrong-codes-per-address-max", "1", "--loops", "2",
            ]) { node in
                let addresses = ["2001:db8::1", "2001:db8::2", "2001:db8:1::1", nil, nil]
                let loopback = ["127.0.0.1", "127.0.0.1"]
                for (request, usual, refusal) in [
                    (create, "joined", "too_many_rooms"),
                    (#""type":"watch","room":"K7M2QX""#, "no_such_room", "too_many_tries"),
                ] {
                    var outcomes: [String] = []
                    for address in addresses + loopback {
                        outcomes.append(try await Caller(node, from: address).outcome(request))
                    }
                    #expect(outcomes == [usual, refusal, usual, usual, usual, usual, refusal])
                }
                try await node.wait("warning", "too many rooms", "peer=2001:db8::2")
                try await node.wait("warning", "too many wrong codes", "peer=2001:db8::2")
            }
        }

        @Test func `reports, visits, resumes and stays reach the operator`() async throws {
            try await withNode([]) { node in
                let joined = try await Caller(node).ask(create)
                let (room, token) = (try joined.text("room"), try joined.text("token"))
                let guest = try await Caller(node)
                let visit = #""type":"visit","visitor":"0123456789abcdef","days":1"#
                for _ in 0..<2 { #expect(try await guest.outcome(visit) == "ok") }
                _ = try await guest.ask(#""type":"resume","token":"wrong","version":0"#)
                _ = try await guest.ask(#""type":"watch","room":"\#(room)""#)
                #expect(try await guest.outcome(#""type":"report","seat":0"#) == "ok")
                try await node.wait("name reported", "name=Ana", "room=\(room)")
                _ = try await Caller(node).ask(#""type":"resume","token":"\#(token)","version":0"#)
                for name in [
                    "gateway_names_reported_total", "visitors_total",
                    "gateway_session_seconds_count",
                    #"gateway_resumes_total{outcome="done"}"#,
                    #"gateway_resumes_total{outcome="expired"}"#,
                ] {
                    try await node.wait(until: "\(name) is 1") {
                        try await node.metric("hokmd_\(name)") == 1
                    }
                }
            }
        }
    }
}
