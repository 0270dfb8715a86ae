import Core
import Link
import Testing

@testable import Admin
@testable import Gossip
@testable import Monitoring
@testable import hokmd

/// What an operator is told of a cluster, by what one node sees of it.
@Suite struct ClusterCausesTests {
    private func member(
        _ name: String, _ modes: Metadata.Modes, _ status: MemberStatus = .alive, zone: String = "",
        host: UInt32 = 0x7F00_0001
    ) -> ClusterMember {
        var metadata = Metadata(zone: zone)
        (metadata.modes, metadata.state, metadata.disk) = (modes, .ready, 1)
        return ClusterMember(
            Member(
                name: name, address: Address(ipv4: host, port: 7946),
                incarnation: Incarnation(instance: 1), status: status, metadata: metadata))
    }

    /// As the first of the members sees it; all servers are in the view, and vote.
    private func snapshot(_ members: [ClusterMember], quorum: Bool = true) -> ClusterSnapshot {
        var snapshot = ClusterSnapshot(cluster: "c", own: members[0], members: members)
        snapshot.seesMajority = quorum
        let servers = members.filter { $0.modes.contains(.server) }
        snapshot.view = View(
            number: 1, lineage: GossipLimits.lineageMin,
            servers: servers.map { .init(id: $0.id, instance: 1) },
            voters: Voters(servers.map { VoterID(node: $0.id, disk: 1) }))
        return snapshot
    }

    private func causes(_ snapshot: ClusterSnapshot, acting: String? = "x") -> [String: String] {
        let causes = ClusterCauses(
            snapshot: snapshot, load: ClusterLoad(of: [], on: ReportStore()),
            scaler: ScalerPresence(snapshot: snapshot, acting: acting), founders: 0
        ).all
        return Dictionary(uniqueKeysWithValues: causes.map { ($0.alarm.name, $0.alarm.text) })
    }

    @Test func `a cluster in order has no alarm`() {
        #expect(causes(snapshot([member("b1", .balancer), member("s1", .server)])) == [:])
    }

    /// Each list has a balancer first, and then the servers.
    private func spread(hosts: [UInt32], zones: [String] = ["", "", ""], machines: [UInt64] = [])
        -> Alarm?
    {
        let members = hosts.indices.map {
            member("n\($0)", $0 == 0 ? .balancer : .server, zone: zones[$0], host: hosts[$0])
        }
        let known = Dictionary(uniqueKeysWithValues: zip(members.map(\.id), machines))
        return ServerSpread(snapshot: snapshot(members)) { known[$0] }.cause?.alarm
    }

    @Test func `servers on one machine are a warning only if the cluster has another`() {
        #expect(spread(hosts: [1, 1]) == nil && spread(hosts: [1, 2, 3]) == nil)
        #expect(spread(hosts: [1, 1, 1])?.severity == .info)
        #expect(spread(hosts: [1, 2, 2])?.name == "servers_not_spread")
        #expect(spread(hosts: [1, 2, 3], machines: [7, 7, 7])?.severity == .info)
        #expect(spread(hosts: [1, 2, 3], machines: [7, 8, 8])?.severity == .warning)
        #expect(spread(hosts: [1, 1, 1], machines: [7, 8, 9]) == nil)
    }

    @Test func `servers in one zone are a warning only if the cluster has another`() {
        #expect(spread(hosts: [1, 2, 3], zones: ["a", "a", "b"]) == nil)
        #expect(spread(hosts: [1, 2, 3], zones: ["eu/", "eu/a", "eu/a"])?.severity == .info)
        let alarm = spread(hosts: [1, 2, 3], zones: ["b", "a", "a"])
        #expect(alarm?.severity == .warning)
        #expect(alarm?.summary == "All 2 servers are in zone a, so its failure stops every room.")
    }

    @Test func `a node that failed is an alarm, and one that left only if it votes`() {
        let (own, left) = (member("b1", .balancer), member("b2", .balancer, .left))
        #expect(causes(snapshot([own, member("s1", .server), left])) == [:])
        #expect(
            causes(snapshot([own, member("s1", .server), member("s2", .server, .left)])) == [
                "node_failed":
                    "1 voter stopped: s2. Restart it, or remove it with `hokmd forget s2`."
            ])
        let failed = [member("s1", .server, .failed), member("s3", .server)]
        #expect(
            causes(snapshot([own, left] + failed)) == [
                "node_failed":
                    "1 node failed: s1. Restart it, or remove it with `hokmd forget s1`."

            ])
        let launched = causes(snapshot([own, member("auto-7", .server, .failed)] + [failed[1]]))
        #expect(launched["node_failed"]?.hasPrefix("1 node that the scaler launched") == true)
    }

    @Test func `a launched server that was replaced is only an info`() {
        let members = [
            member("s1", .server), member("auto-7", .server, .failed),
            member("auto-8", .server, .failed),
        ]
        let alarms = FailedNodes(snapshot: snapshot(members), replaced: [members[1].id]).causes
            .map(\.alarm)
        #expect(alarms.map(\.name) == ["node_failed", "server_replaced"])
        #expect(alarms.map(\.node) == ["auto-8", "auto-7"])
        #expect(alarms.map(\.severity) == [.warning, .info])
    }

    /// Only what its nodes are shows that a cluster is to have a scaler.
    @Test func `a cluster that had a scaler misses it, and one without needs none`() {
        let (balancer, server) = (member("b1", .balancer), member("s1", .server))
        func lack(_ members: ClusterMember..., acting: String? = nil) -> String? {
            causes(snapshot(members), acting: acting)["no_scaler"]
        }
        #expect(lack(balancer, server) == nil)
        #expect(lack(balancer, server, member("x1", .scaler, .left)) == nil)
        #expect(lack(balancer, server, member("x1", .scaler), acting: "x1") == nil)
        #expect(
            lack(balancer, server, member("x1", .scaler, .failed))?.contains("x1 failed") == true)
        #expect(lack(balancer, server, member("x1", .scaler))?.contains("log of x1") == true)
        #expect(lack(balancer, member("auto-1", .server))?.contains("auto-1 run without") == true)
        // Without servers nobody passes on who acts.
        #expect(lack(balancer, member("x1", .scaler)) == nil)
    }
}
