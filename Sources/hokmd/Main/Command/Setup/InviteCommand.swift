import ArgumentParser
import Calls
import Keys
import Link
import NodeAdmin
import Platform

/// `hokmd invite`: prints the command that joins another machine to this node's cluster.
struct InviteCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "invite",
        abstract: "Prints the command that joins one more machine to this cluster.",
        discussion: """
            The invitation works once. It ends early if this node restarts or the cluster's key \
            changes. If the package's service has no key yet, it gets one and restarts; its games \
            continue.
            """)

    @Option(help: ArgumentHelp("How long the invitation is valid, up to 24h.", valueName: "TIME"))
    var expires = InvitationHandler.defaultLifetime

    @OptionGroup var options: OperatorOptions

    func run() throws {
        do throws(AdminRefusal) {
            _ = try InvitationHandler.lifetime(expires)
        } catch { throw Failure(.badUsage, "--expires: \(error.reason)") }
        if !options.selectsNode, PackageService.isActive,
            try ConfigurationFile(PackageService.configuration).settings.keyFile == nil
        {
            try giveKeyToService()
        }
        try options.perform(Invite { $0.expires = expires })
    }

    /// The cluster gets a new key, since clones of one machine image have the same development key. That
    /// key opens the stored rooms once more, and afterwards only seat tokens.
    private func giveKeyToService() throws(Failure) {
        let old = try PackageService.open(alternative: "name the node with --admin")
        let new = try old.setting(["key-file": old.keyPath])
        let kept =
            old.settings.stateDirectory.flatMap {
                try? KeyFile.read(Keyring.developmentFile(in: $0.text))
            }?.keys ?? []
        var keyring = Keyring(primary: try KeyFile.newKey(), accepted: kept)
        try old.store(keyring)
        if old.settings.mode.hasBalancer { try PackageService.allowLowPorts() }
        Failure.printError("the service restarts with a key, \(old.keyPath)")
        try PackageService.whileStopped { () throws(Failure) in
            try PackageService.restart(with: new, or: old)
        }
        // A ready node has opened its rooms. `keys remove` would refuse for a minute, since a node that
        // looks for its former members tries each key.
        try PackageService.waitUntilReady(
            new.settings, "the service has its key",
            advice: "see hokmd status, and later remove the accepted key of hokmd keys list")
        for key in kept {
            // A key that can't be retired stays accepted, which the advice above covers.
            try? keyring.retire(key.id, wallClock: UInt64(clamping: SystemClock.seconds))
        }
        try OwnedFile(private: old.keyPath).write(Array(keyring.fileText.utf8))
        try PackageService.reload()
    }
}
