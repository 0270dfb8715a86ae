import Core
import Game
import Link
import PlayerProtocol
import Testing

@testable import Gateway

/// The fields of `quick` and `watch` that nodes of release 0.2.0 can't read.
@Suite struct PreferenceTests {
    @Test(arguments: [true, false])
    func `only an upgraded lobby gets the preferences`(isUpgraded: Bool) throws {
        var bench = TableBench()
        bench.table.setServersAreCurrent(isUpgraded)
        let lobby = try #require(bench.table.router.routeToLobby.node)
        let sent = QuickPreferences(acceptsRunning: isUpgraded, isShort: isUpgraded)
        #expect(
            bench.player(#"{"type":"quick","name":"Ana","level":2,"late":true,"short":true}"#) == [
                .to(lobby, .seek(bench.id, id: nil, name: "Ana", preferences: sent))
            ])
    }

    @Test(arguments: [(true, #"" Ana""#, "Ana"), (false, #""Ana""#, nil), (true, #"" ""#, nil)])
    func `only an upgraded server gets a spectator's valid name`(
        isUpgraded: Bool, name: String, sent: String?
    ) {
        var bench = TableBench()
        bench.table.setServersAreCurrent(isUpgraded)
        var profile = ClientProfile(level: 2, key: 5)
        profile.spectatorName = sent
        let watch = #"{"type":"watch","room":"\#(bench.room)","name":\#(name),"level":2,"key":5}"#
        #expect(
            bench.player(watch) == [
                .to(anna, .attach(bench.id, id: nil, bench.room, .watch, profile))
            ])
    }
}
