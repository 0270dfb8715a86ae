import JSON
import Load
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    @Suite struct MeetingTests {
        private func quick(_ name: String, _ fields: String, at port: Int) async throws
            -> (caller: Caller, joined: JSONValue)
        {
            let caller = try await Caller(port: port)
            _ = try await caller.ask(#""type":"quick","name":"\#(name)",\#(fields)"#)
            return (caller, try await caller.next("a place") { $0["type"] == "joined" })
        }

        /// Waits until a balancer lists running tables with these open seats.
        private func waitForList(_ seats: [Int], online: Int, at port: Int) async throws {
            try await poll(until: "the lobby lists \(seats) seats") {
                let body = try await RawConnection.get("/v1/lobby", port: port).body
                let lobby = try JSONValue.parse(Array(body.utf8))
                let running = lobby["tables"]?.array?.filter { $0["hand"] == 1 }
                return lobby["online"]?.int == online && running?.map { $0["open"]?.int } == seats
            }
        }

        @Test func `strangers on two balancers meet at a running table, also after a kill`()
            async throws
        {
            try await withFleet { fleet in
                try await fleet.start(balancers: 2, servers: 2)
                let ports = fleet.balancers.compactMap(\.playersPort)
                let ana = try await Caller(port: ports[0])
                let options = #"{"public":true,"stand_in":true,"turn_seconds":300,"bots_after":0}"#
                let room = try await ana.ask(
                    #""type":"create","name":"Ana","options":\#(options)"#)["room"]
                try await waitForList([3], online: 1, at: ports[1])
                let omid = try await quick("Omid", #""late":true"#, at: ports[1])
                #expect(omid.joined["room"] == room && omid.joined["seat"]?.isNull == true)
                _ = try await ana.next("the line") { $0["waiting"]?[0]?["name"] == "Omid" }

                let short = try await quick("Kian", #""late":true,"short":true"#, at: ports[1])
                #expect(short.joined["room"] != room && short.joined["state"]?["target"] == 3)
                #expect(try await short.caller.outcome(#""type":"leave""#) == "ok")

                let victim = try #require(fleet.servers.first)
                victim.kill()
                _ = try await victim.ended()
                #expect(try await omid.caller.outcome(#""type":"sit","name":"Omid""#) == "queued")
                #expect(try await omid.caller.outcome(#""type":"leave""#) == "ok")
                // No report from before the kill has these numbers.
                let watchers = [try await Caller(port: ports[0]), try await Caller(port: ports[0])]
                for watcher in watchers {
                    let code = try #require(room?.string)
                    _ = try await watcher.ask(#""type":"watch","room":"\#(code)""#)
                    #expect(try await watcher.outcome(#""type":"sit","name":"Sara""#) == "queued")
                }
                try await waitForList([1], online: 1, at: ports[1])
                #expect(
                    try await quick("Mina", #""late":true"#, at: ports[1]).joined["room"] == room)
                #expect(try await quick("Reza", #""late":true"#, at: ports[1]).joined["seat"] == 0)
            }
        }
    }
}
