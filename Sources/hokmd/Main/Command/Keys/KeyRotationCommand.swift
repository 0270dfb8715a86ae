import ArgumentParser
import Gossip
import Keys
import NodeAdmin

/// `hokmd keys rotate`: runs `keys add`, `keys use` and `keys remove` for a new key.
///
/// The operator never sees that key. So the command keeps the old key if any node could be left without the new one.
struct KeyRotationCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rotate", abstract: "Replaces the cluster's keys by a new key.",
        discussion: """
            All nodes must be running, and must be able to write their key files. The old key \
            is removed when no node and no database needs it. Players keep their seats.
            """)

    @OptionGroup var options: OperatorOptions

    /// A node that reboots is back within this time.
    private static let waitMax = Duration.seconds(120)

    func run() throws {
        let client = try options.client(isAction: true)
        try requireAllNodes(client)
        let former = try client.ask(ListKeys()).keys
        let key = try KeyFile.newKey()
        let id = Key.text(of: key.id)
        try options.perform(AddKey { $0.key = key.base64 })
        try options.perform(UseKey { $0.id = id })
        if let node = try client.ask(ListKeys()).unsaved?.first, let active = former.first {
            try options.perform(UseKey { $0.id = active.id })
            try remove(id)
            throw Failure(
                .failed,
                "\(node) cannot write its key-file, so the cluster keeps its old key; "
                    + "see docs/security.md#if-the-key-file-is-read-only")
        }
        for key in former { try remove(key.id) }
        Failure.printError("make new backups now, because the earlier ones lack the new key")
    }

    /// A node that misses the whole rotation has no key with which it could rejoin.
    private func requireAllNodes(_ client: AdminClient) throws(Failure) {
        let members = try client.ask(GetMembers()).members
        let status = try client.ask(GetStatus())
        let expected =
            members.filter { $0.status != .left }.map(\.node) + (status.view?.voters ?? [])
            + (status.storage?.keepers ?? [])
        let running = members.filter { $0.status == .alive }.map(\.node)
        guard let absent = expected.first(where: { !running.contains($0) }) else { return }
        throw Failure(
            .failed,
            "\(absent) is not running, and could not rejoin with the old key; "
                + "start it, or remove it with hokmd forget \(absent)")
    }

    /// Repeats the request while a node needs the key, or has not answered.
    private func remove(_ id: String) throws(Failure) {
        let end = ContinuousClock.now + Self.waitMax
        var shown = ""
        while true {
            do { return try options.perform(RemoveKey { $0.id = id }) } catch {
                guard .now < end else {
                    throw Failure(
                        .failed, "\(error.reason); then finish with hokmd keys remove \(id)")
                }
                if exchange(&shown, with: error.reason) != error.reason {
                    Failure.printError("waiting: \(shown)")
                }
            }
            Program.pause(.seconds(1))
        }
    }
}
