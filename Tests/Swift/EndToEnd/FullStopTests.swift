import Load
import Testing

@testable import EndToEndSupport

extension EndToEnd {
    /// Tests that rooms outlive the end of all nodes of a cluster.
    @Suite struct FullStops {
        enum StopOrder: CaseIterable {
            case together, serversFirst, serversLast

            /// The groups of nodes that stop at the same time.
            func groups(of fleet: Fleet) -> [[Node]] {
                switch self {
                case .together: [fleet.running]
                case .serversFirst: (fleet.servers + fleet.balancers).map { [$0] }
                case .serversLast: (fleet.balancers + fleet.servers).map { [$0] }
                }
            }
        }

        @Test(arguments: [true, false])
        func `a cluster that stops in any order continues exactly`(serversHaveDisks: Bool)
            async throws
        {
            try await withFleet { fleet in
                try await fleet.start(.balancer)
                for _ in 0..<2 { try await fleet.start(.server, hasDisk: serversHaveDisks) }
                try await fleet.waitForStableView()
                let clients = try await fleet.play(tables: 4)
                for order in StopOrder.allCases {
                    let groups = order.groups(of: fleet)
                    for group in groups { try await fleet.stop(group) }
                    for node in groups.joined().sorted(by: { $0.name < $1.name }) {
                        if node.mode == .server, !serversHaveDisks {
                            try await fleet.start(.server, hasDisk: false)
                        } else {
                            try await fleet.restart(node)
                        }
                    }
                    if order == .serversLast, !serversHaveDisks {
                        // No node has seen these servers end, so their rooms would wait for the lease.
                        let names = groups.dropFirst().joined().map(\.name)
                        try await poll(until: "\(names) are forgotten") {
                            let admin = try #require(fleet.balancers.first?.address(of: "admin"))
                            return try await hokmd(["forget", "--admin", admin] + names).ending
                                == .exit(0)
                        }
                    }
                    try await clients.waitForMoves()
                    if order != StopOrder.allCases.last { try await fleet.waitForStableView() }
                }
                try await clients.finishAfterRestarts(newDeals: 0)
            }
        }

        @Test(arguments: ["auto", "move"])
        func `after all nodes are killed, no finished hand is lost`(durability: String) async throws
        {
            let tables = 4
            try await withFleet(flags: ["--durability", durability]) { fleet in
                fleet.hasMachines = true
                try await fleet.start(all: 3)
                let clients = try await fleet.play(tables: tables)
                // A hand has at most 53 moves.
                try await clients.waitForMoves(count: tables * 60)
                let nodes = fleet.running
                try await fleet.crash(nodes)
                for node in nodes { try await fleet.restart(node) }
                try await clients.waitForMoves()
                let newDeals = durability == "auto" ? tables : 0
                try await poll(until: "each player of a new deal has got the notice") {
                    try await clients.statistics.newDealNotices >= 4 * newDeals
                }
                try await clients.finishAfterRestarts(newDeals: newDeals)
            }
        }
    }
}
