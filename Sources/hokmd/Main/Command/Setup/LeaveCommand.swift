import Admin
import ArgumentParser
import Gossip
import Platform

/// `hokmd leave`: removes this machine from its cluster for good.
struct LeaveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "leave",
        abstract: "Removes this machine from its cluster for good.",
        discussion: """
            The package's service and its further servers hand over their rooms, votes and results. \
            The service is then disabled, and its configuration names no cluster any more.
            """)

    @Flag(help: "Leave even if the other machines can't take over.")
    var force = false

    func run() throws {
        let old = try PackageService.open(alternative: "stop the node, and delete its state-dir")
        guard let keyFile = old.settings.keyFile else {
            throw Failure(.failed, "\(old.path) has no key-file, so this machine is in no cluster")
        }
        let name = old.settings.nodeName
        let new = try old.setting([
            "key-file": "", "join": "", "bootstrap-expect": "0", "store-url-file": "",
        ])
        if !force, let obstacle = obstacle(old.settings) {
            throw Failure(.failed, "\(obstacle). --force leaves nevertheless")
        }
        let wasRunning = PackageService.isActive
        let servers = try PackageService.stop()
        let hasHandedOver = wasRunning && !PackageService.hasFailed
        guard hasHandedOver || force else {
            try PackageService.start(with: servers)
            throw Failure(
                .unavailable,
                "the node could not hand its data over, and runs again; see journalctl -u hokmd")
        }
        let names = PackageService.serverNames
        try Program.run(
            ["systemctl", "--quiet", "disable", PackageService.unit]
                + names.filter { !LaunchedServer.isName($0) }.map(PackageService.unit(ofServer:)))
        try FormerMembership(settings: old.settings, servers: names).end(takesResults: false)
        try new.write()
        if keyFile.text == old.keyPath {
            try failing(as: .failed) { try FormerFile.putAside(old.keyPath) }
        }
        print(
            "\(name) has left \(old.settings.cluster.text); remove its files with: sudo apt purge hokmd"
        )
        if !hasHandedOver { print("on another machine, run: sudo hokmd forget \(name)") }
    }

    /// Why the cluster could not continue without this machine.
    private func obstacle(_ settings: Settings) -> String? {
        guard let status = AdminClient.status(of: settings),
            let all: MembersReport = try? AdminClient.owner(of: settings).get(.members).decoded()
        else { return "the service does not answer, so it can't hand its data over; start it" }
        guard status.quorum else { return "the cluster has no quorum; see hokmd status" }
        let own = all.members.first { $0.node == all.ownName }
        let others = all.members.filter {
            $0.status == .alive && $0.state == "ready" && $0.machine != own?.machine
        }
        let needs = [
            ("a server", others.contains { $0.modes.contains("server") }),
            ("a balancer", others.contains { $0.modes.contains("balancer") }),
            (
                "a replica of the store",
                status.storage.map { $0.keepers.contains(where: others.map(\.node).contains) }
                    ?? true
            ),
        ]
        return needs.first { !$0.1 }.map { "no other machine has \($0.0); join one first" }
    }
}
