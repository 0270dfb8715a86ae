import Glibc
import JSON
import Load
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    @Suite struct SignedUserTests {
        /// Starts a balancer that requires tokens, and these servers.
        private func withSite(
            servers: Int = 1, _ flags: [String] = [],
            _ body: (Fleet, _ port: Int) async throws -> Void
        ) async throws {
            let folder = try TemporaryFolder()
            defer { withExtendedLifetime(folder) {} }
            let keys = "\(folder.path)/keys.json"
            try write(SiteToken.keys, to: keys, mode: 0o600)
            let fleet = try await Fleet(binary: ServerProcess.binary)
            do {
                let balancer = try await fleet.start(
                    .balancer, flags: ["--auth", "required", "--auth-keys-file", keys] + flags)
                try await fleet.start(servers: servers)
                try await body(fleet, #require(balancer.playersPort))
            } catch {
                try await fleet.end()
                throw error
            }
            try await fleet.end()
        }

        private func request(_ type: String, _ token: String, room: String = "K7M2QX") -> String {
            #""type":"\#(type)","room":"\#(room)","auth":"\#(token)""#
        }

        @Test func `a user has one seat at a table, and his second device takes it over`()
            async throws
        {
            // As long as the tokens of identity providers.
            let padding = #""groups":"\#(String(repeating: "g", count: 2_950))""#
            let ana = SiteToken.of("ana", #""name":"Ana""#, padding)
            try await withSite { _, port in
                let phone = try await Caller(port: port)
                #expect(
                    try await phone.outcome(#""type":"create","name":"Eve""#) == "auth_required")
                let first = try await phone.ask(request("create", ana) + #","name":"Eve""#)
                let room = try first.text("room")
                let second = try await Caller(port: port).ask(
                    request("join", ana, room: room) + #","seat":2"#)
                #expect(try await phone.closeCode() == 4001)
                #expect(second["seat"] == first["seat"])
                let seats = second["state"]?["seats"]?.array ?? []
                #expect(seats.compactMap { $0["name"]?.string } == ["Ana"])
                let resume = #""type":"resume","token":"\#(try second.text("token"))","version":0"#
                #expect(try await Caller(port: port).outcome(resume) == "joined")
            }
        }

        @Test func `quick keeps pools apart and seats a party as partners`() async throws {
            try await withSite(servers: 2) { _, port in
                func queue(_ user: String, _ hokm: String) async throws -> Caller {
                    let caller = try await Caller(port: port)
                    let token = SiteToken.of(user, #""hokm":{\#(hokm)}"#)
                    #expect(try await caller.outcome(request("quick", token)) == "queued")
                    return caller
                }
                let replaced = try await queue("0", #""pool":"0""#)
                var callers: [Caller] = []
                for number in 0..<8 {
                    let party = number < 4 ? #","party":"p""# : ""
                    callers.append(
                        try await queue("\(number)", #""pool":"\#(number % 2)"\#(party)"#))
                }
                #expect(try await replaced.closeCode() == 4001)
                var (rooms, seats): ([String], [Int]) = ([], [])
                for caller in callers {
                    let joined = try await caller.next("joined") { $0["type"] == "joined" }
                    rooms.append(try joined.text("room"))
                    seats.append(try #require(joined["seat"]?.int))
                }
                #expect(rooms[0] != rooms[1] && rooms == (0..<8).map { rooms[$0 % 2] })
                #expect(seats[0] ^ 2 == seats[2] && seats[1] ^ 2 == seats[3])
            }
        }

        @Test func `users behind one address do not use up each other's quotas`() async throws {
            try await withSite([
                "--proxy-protocol-from", "127.0.0.0/8", "--proxy-protocol", "never",
                "--rooms-per-address-max", "1",
                "--wrong-codes-per-address-max", "1",
            ]) { _, port in
                let forger = try await Caller(port: port, from: "192.0.2.1")
                for _ in 0..<2 {
                    #expect(try await forger.outcome(request("watch", "a.b.c")) == "auth_malformed")
                }
                #expect(try await forger.closeCode() == 4008)
                var outcomes: [String] = []
                for (user, host) in [("ana", 1), ("ben", 1), ("ana", 2)] {
                    let caller = try await Caller(port: port, from: "192.0.2.\(host)")
                    outcomes.append(try await caller.outcome(request("create", SiteToken.of(user))))
                }
                #expect(outcomes == ["joined", "joined", "too_many_rooms"])
            }
        }

        @Test func `a user keeps his seat through a failover after his token has expired`()
            async throws
        {
            try await withSite(servers: 3) { fleet, port in
                let phone = try await Caller(port: port)
                var (token, room): (String, String?) = ("", nil)
                // The node allows a minute for clocks. A slow machine needs the longer time.
                for seconds in [3, 20] where room == nil {
                    token = SiteToken.of("ana", expires: time(nil) - 60 + seconds)
                    room = try await phone.ask(request("create", token))["room"]?.string
                }
                let code = try #require(room)
                try await poll(until: "the token has expired") {
                    let watch = request("watch", token)
                    return try await Caller(port: port).outcome(watch) == "auth_expired"
                }
                let placed = try await AdminPort.ask(
                    "/v1/rooms/\(code)", #require(fleet.balancers.first))
                try #require(fleet.servers.first { placed["owner"] == .string($0.name) }).kill()
                #expect(try await phone.outcome(#""type":"say","text":"still here""#) == "ok")
                let tablet = try await Caller(port: port)
                #expect(
                    try await tablet.outcome(request("join", SiteToken.of("ana"), room: code))
                        == "joined")
                #expect(try await phone.closeCode() == 4001)
            }
        }
    }
}
