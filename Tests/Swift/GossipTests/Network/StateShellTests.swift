import Core
import Glibc
import Testing

@testable import Gossip

/// Tests of the state that a node keeps across a restart.
@Suite(.serialized) struct StateShellTests {
    @Test func `a node with its state comes back to its cluster, as a later instance`() async throws
    {
        let folder = try TemporaryFolder()
        try await TestCluster.run { cluster in
            let first = try await cluster.start("n0")
            let second = try await cluster.start("n1", join: [first.seed]) {
                $0.stateDirectory = folder.path
            }
            let before = try await second.wait(for: "a view with both") {
                $0.view?.servers.count == 2 && $0.seesMajority
            }
            await cluster.kill("n1")
            try await first.wait(for: "the failure") { $0.sees("n1", as: .failed) }
            // The node gets no seed this time: it has stored the addresses of the others.
            let again = try await cluster.start("n1") { $0.stateDirectory = folder.path }
            let view = again.snapshot.view
            #expect(view?.lineage == before.view?.lineage)
            #expect(view?.number ?? 0 >= before.view?.number ?? 1)
            let after = try await again.wait(for: "its cluster") { $0.sees("n0", as: .alive) }
            #expect(after.own.instance > before.own.instance)
            #expect(after.own.metadata.disk == before.own.metadata.disk)
            try await first.wait(for: "the later life in a view") {
                $0.view?.server(NodeID(name: "n1"))?.instance == after.own.instance
            }
        }
    }

    @Test func `a voter that is away is known by name after a restart, and to a new node`()
        async throws
    {
        let (folder, voter) = (try TemporaryFolder(), NodeID(name: "n0"))
        try await TestCluster.run { cluster in
            let first = try await cluster.start("n0")
            let second = try await cluster.start("n1", join: [first.seed]) {
                $0.stateDirectory = folder.path
            }
            try await second.wait(for: "a view with both") { $0.view?.servers.count == 2 }
            for name in ["n0", "n1"] { await cluster.kill(name) }
            let again = try await cluster.start("n1") { $0.stateDirectory = folder.path }
            let alone = try await again.wait(for: "its view") { $0.view != nil }
            #expect(alone[voter] == nil && alone.name(of: voter) == "n0")
            let new = try await cluster.start("n2", join: [again.seed])
            try await new.wait(for: "the name") { $0.name(of: voter) == "n0" }
        }
    }

    @Test(arguments: ["another name", "another cluster", "a key file"])
    func `the state of another member is put aside, and a cluster founded anew`(
        change: String
    ) async throws {
        let folder = try TemporaryFolder()
        try await TestCluster.run { cluster in
            let first = try await cluster.start("n0") { $0.stateDirectory = folder.path }
            let before = try await first.wait(for: "its view") { $0.seesMajority }
            await cluster.kill("n0")
            let name = change == "another name" ? "n1" : "n0"
            let second = try await cluster.start(name) {
                $0.stateDirectory = folder.path
                if change == "another cluster" { $0.cluster = "another" }
                if change == "a key file" { $0.keyFile = folder.path + "/key" }
            }
            let after = try await second.wait(for: "a view of its own") { $0.seesMajority }
            #expect(after.view?.lineage != before.view?.lineage)
            #expect(after.own.metadata.disk != before.own.metadata.disk)
            #expect(cluster.log.all.contains("warning state of another member put aside"))
            #expect(access(folder.path + "/promises.old", F_OK) == 0)
        }
    }

    /// The node's disk has the cluster that it founded before it was told which nodes to join.
    @Test func `a former single node joins another cluster when it gets seeds`() async throws {
        let folder = try TemporaryFolder()
        try await TestCluster.run { cluster in
            let first = try await cluster.start("n0")
            let alone = try await cluster.start("n1") { $0.stateDirectory = folder.path }
            try await alone.wait(for: "a view of its own") { $0.seesMajority }
            await cluster.kill("n1")
            let again = try await cluster.start("n1", join: [first.seed]) {
                $0.stateDirectory = folder.path
            }
            let whole = try await again.wait(for: "a view with both") {
                $0.view?.servers.count == 2
            }
            #expect(whole.view?.lineage == first.snapshot.view?.lineage)
        }
    }

    /// Regression: two clusters that came to share their gossip assigned rooms to each other's
    /// servers, which never took them over. So no player of either cluster got an answer any more.
    @Test func `clusters that were founded apart keep out of each other's views`() async throws {
        let folder = try TemporaryFolder()
        try await TestCluster.run { cluster in
            let first = try await cluster.start("n0")
            let other = try await cluster.start("n1") { $0.stateDirectory = folder.path }
            try await cluster.start("n2", join: [other.seed])
            let apart = try await other.wait(for: "a view of two") {
                $0.view?.servers.count == 2
            }
            await cluster.kill("n1")
            try await cluster.start("n1", join: [first.seed]) { $0.stateDirectory = folder.path }
            let sight = try await first.wait(for: "the other's cluster") { snapshot in
                snapshot.member(named: "n1").map(snapshot.isOfOtherCluster) ?? false
            }
            #expect(sight.member(named: "n1")?.metadata.lineage == apart.view?.lineage)
            // This view was decided after n1 had appeared.
            try await cluster.start("n3", join: [first.seed])
            let whole = try await first.wait(for: "a view with another") {
                $0.view?.server(NodeID(name: "n3")) != nil
            }
            #expect(whole.view?.server(NodeID(name: "n1")) == nil)
            #expect(whole.view?.voters.contains(NodeID(name: "n1")) == false)
        }
    }

    @Test func `two nodes cannot use one state directory`() async throws {
        let folder = try TemporaryFolder()
        try await TestCluster.run { cluster in
            try await cluster.start("n0") { $0.stateDirectory = folder.path }
            await #expect(throws: GossipError.stateDirectoryInUse(path: folder.path)) {
                try await cluster.start("n1") { $0.stateDirectory = folder.path }
            }
            await cluster.kill("n0")
            try await cluster.start("n0") { $0.stateDirectory = folder.path }
        }
    }

    @Test func `instances rise, even where the clock stands still`() async throws {
        let folder = try TemporaryFolder()
        let future = UInt64(1) << 62
        try folder.write("\(future)\n", to: "instance")
        try await TestCluster.run { cluster in
            let node = try await cluster.start("n0") { $0.stateDirectory = folder.path }
            #expect(node.snapshot.own.instance == future + 1)
        }
        #expect(try StateDirectory(path: folder.path).load().instance == future + 1)
    }

    @Test func `damaged promises make a new voter, and are logged`() async throws {
        let folder = try TemporaryFolder()
        let promises = Promises(disk: 77)
        try StateDirectory(path: folder.path).save(promises)
        let stored = try StateDirectory(path: folder.path).load()
        #expect(stored.promises == promises && !stored.isDamaged)
        let file = try #require(fopen(folder.path + "/promises", "r+"))
        fseek(file, 6, SEEK_SET)
        fputc(0x55, file)
        fclose(file)
        #expect(try StateDirectory(path: folder.path).load().isDamaged)
        try await TestCluster.run { cluster in
            let node = try await cluster.start("n0") { $0.stateDirectory = folder.path }
            #expect(node.snapshot.own.metadata.disk != 77)
            #expect(cluster.log.all.contains("error promises damaged"))
        }
    }

    /// Regression: a voter could not write its promises on a full disk, so the cluster could lose
    /// its quorum.
    @Test func `writing promises reuses allocated disk blocks`() throws {
        let folder = try TemporaryFolder()
        let directory = try StateDirectory(path: folder.path)
        func blocks() -> Set<ino_t> {
            Set(
                ["promises", "promises.spare"].compactMap { name in
                    var status = stat()
                    return stat("\(folder.path)/\(name)", &status) == 0 ? status.st_ino : nil
                })
        }
        try directory.save(Promises(disk: 1))
        let first = blocks()
        #expect(first.count == 2)
        for disk: UInt64 in [1 << 60, 2, 3] {
            try directory.save(Promises(disk: disk))
            #expect(try directory.load().promises == Promises(disk: disk))
            #expect(blocks() == first)
        }
    }

    @Test func `an unusable state directory is refused with the reason`() async throws {
        try await TestCluster.run { cluster in
            let path = "/proc/none/state"
            await #expect(throws: GossipError.stateDirectory(path: path, errno: ENOENT)) {
                try await cluster.start("n0") { $0.stateDirectory = path }
            }
        }
    }
}
