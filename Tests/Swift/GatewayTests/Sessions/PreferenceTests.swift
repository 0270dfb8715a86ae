import Core
import Game
import Link
import PlayerProtocol
import RoomMessages
import Testing

@testable import Gateway

/// The optional fields of `quick` and `watch`.
@Suite struct PreferenceTests {
    @Test func `the lobby gets the preferences, also after a move`() throws {
        var bench = TableBench()
        let lobby = try #require(bench.table.router.routeToLobby.node)
        let sent = QuickPreferences(acceptsRunning: true, isShort: true)
        #expect(
            bench.player(#"{"type":"quick","name":"Ana","late":true,"short":true}"#) == [
                .to(lobby, .seek(bench.id, id: nil, name: "Ana", preferences: sent))
            ])
        _ = bench.server(lobby, .queued(bench.id, id: nil, position: 1))
        let (former, again) = try bench.move()
        let seek = GatewayFrame.seek(
            bench.id, id: 9, name: "Ana", preferences: sent, replaces: former)
        #expect(again == [.to(lobby, seek)])
    }

    @Test(arguments: [(#"" Ana""#, "Ana"), (#"" ""#, nil)])
    func `a server gets a spectator's valid name`(name: String, sent: String?) {
        var bench = TableBench()
        var profile = ClientProfile(key: 5)
        profile.spectatorName = sent
        let watch = #"{"type":"watch","room":"\#(bench.room)","name":\#(name),"key":5}"#
        #expect(
            bench.player(watch) == [
                .to(anna, .attach(bench.id, id: nil, bench.room, .watch, profile))
            ])
    }
}
