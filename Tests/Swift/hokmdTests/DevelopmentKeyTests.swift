import Glibc
import Keys
import Platform
import Testing

@testable import hokmd

@Suite final class DevelopmentKeyTests {
    private let folder = "/tmp/hokmd-test-\(UInt64.random(in: 0 ... .max))"

    init() throws { try Folder.make(folder + "/run") }

    deinit {
        for name in (try? Folder.names(in: folder)) ?? [] {
            empty(name)
            rmdir("\(folder)/\(name)")
        }
        rmdir(folder)
    }

    private func empty(_ name: String) {
        for file in (try? Folder.names(in: "\(folder)/\(name)")) ?? [] {
            unlink("\(folder)/\(name)/\(file)")
        }
    }

    private func reboot() { empty("run") }

    private func start(state: String? = nil) throws -> Keyring {
        try DevelopmentKey(cluster: "hokm", folder: folder + "/run")
            .keyring(stateDirectory: state.map { "\(folder)/\($0)" })
    }

    @Test func `nodes of one machine share a key, which a state directory keeps through a reboot`()
        throws
    {
        let first = try start()
        #expect(try start(state: "a") == first && start(state: "b") == first)
        reboot()
        #expect(try start(state: "b") == first && start() == first && start(state: "a") == first)
    }

    @Test func `a node accepts its former keys if another node was first after a reboot`() throws {
        var keys = [try start(state: "a").primary]
        for _ in 0..<Keyring.keysMax {
            reboot()
            keys.insert(try start().primary, at: 0)
            #expect(keys[0] != keys[1])
            #expect(try start(state: "a").keys == Array(keys.prefix(4)))
        }
        reboot()
        #expect(try start(state: "a").keys == Array(keys.prefix(4)))
    }

    @Test func `a damaged key in the state directory is replaced`() throws {
        let first = try start(state: "a")
        try AtomicFile.write([0x78], to: Keyring.developmentFile(in: folder + "/a"))
        #expect(try start(state: "a") == first)
        reboot()
        #expect(try start(state: "a") == first)
    }
}
