import Core
import Testing

@testable import Gossip
@testable import NodeAdmin
@testable import hokmd

@Suite struct SurvivalTests {
    /// The first `balancers` nodes have mode `all`, and the others are servers. The first three vote and store.
    private func line(
        machines: [String], zones: [String] = [], copyZones: [String]? = nil, failed: Int? = nil,
        balancers: Int = .max
    ) -> String? {
        let members = machines.indices.map { index in
            var metadata = Metadata(
                modes: index < balancers ? .all : .server, state: .ready, playerPort: 8080,
                zone: zones.isEmpty ? "" : zones[index], disk: 1)
            metadata.machine = machines[index]
            return ClusterMember(
                Member(
                    name: "n\(index)", address: Address(ipv4: 1, port: 1),
                    incarnation: Incarnation(instance: 1),
                    status: index == failed ? .failed : .alive, metadata: metadata))
        }
        var snapshot = ClusterSnapshot(cluster: "c", own: members[0], members: members)
        snapshot.seesMajority = true
        snapshot.view = View(
            number: 1, lineage: GossipLimits.lineageMin,
            servers: zip(members, copyZones ?? (zones.isEmpty ? machines : zones)).map {
                .init(id: $0.id, instance: 1, zone: $1)
            },
            voters: Voters(members.prefix(3).map { VoterID(node: $0.id, disk: 1) }),
            store: StoreView(
                replicas: members.prefix(3).map { .init(node: $0.id, instance: 1, state: .current) }
            ))
        guard let survival = Survival(snapshot) else { return nil }
        return [survival.survivedText, survival.neededText.map { "needs \($0)" }].compactMap { $0 }
            .joined(separator: "; ")
    }

    @Test func `a spread cluster survives any single loss`() {
        #expect(line(machines: ["x", "y", "z", "x"]) == "the loss of any one node or machine")
        #expect(
            line(machines: ["x", "y", "z"], zones: ["a", "b", "c"])
                == "the loss of any one node, machine or zone")
    }

    @Test func `the line names the machine or zone on which the cluster depends`() {
        #expect(
            line(machines: ["x"])
                == "needs machine x (without it, the cluster loses the quorum, all servers, all balancers and all stored data)"
        )
        #expect(
            line(machines: ["x", "x", "x", "y"])
                == "the loss of any one node; needs machine x (without it, the cluster loses the quorum and all stored data)"
        )
        #expect(
            line(machines: ["x", "y", "z"], zones: ["a", "b", "b"])
                == "the loss of any one node or machine; needs zone b (without it, the cluster loses the quorum)"
        )
        #expect(
            line(machines: ["x", "y", "z", "x"], copyZones: ["", "", "", ""])
                == "the loss of any one node; needs machine x (without it, the cluster loses both the owner and the successor of some rooms)"
        )
    }

    /// The package's further servers have one on loopback.
    @Test func `a server's player port is no balancer`() {
        #expect(
            line(machines: ["x", "y", "z"], balancers: 1)
                == "needs machine x (without it, the cluster loses all balancers)")
    }

    @Test func `a failed voter does not count`() {
        #expect(
            line(machines: ["x", "y", "z"], failed: 2)
                == "needs machine x (without it, the cluster loses the quorum) and machine y (without it, the cluster loses the quorum)"
        )
    }

    @Test func `nothing is claimed for machines while a node names none`() {
        #expect(line(machines: ["x", "y", ""]) == "the loss of any one node")
    }
}
