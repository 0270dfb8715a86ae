import ArgumentParser
import Platform
import Text

/// `hokmd verify`: checks the deals in saved events against the commitments that the server sent
/// before them, saved results against their hands, and backups.
struct VerifyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify",
        abstract: "Checks a backup, or checks saved hands against the server's commitments.",
        discussion: """
            FILE contains what a client received: `events` frames, replays or single events, as \
            one JSON value per line or as an array. Each `hand` is checked against the `deal` of its \
            number, and the cards that were shown against the deck. The file may have several \
            matches, with any house rules.

            FILE may also contain results: bodies of webhooks, or matches, pages and records from \
            /v1/matches. Each seed is checked against its commitment, and the moves are played again \
            to check the hands, the score and the winner. The check fails if the file has a value \
            that is not a message of hokmd.

            If FILE is a backup, or - for one on standard input, all of it is checked as a restore would.
            """)

    @Argument(help: "The saved events or results, or a backup.")
    var file: String

    /// About 30,000 results of matches.
    private static let bytesMax = 64 << 20

    func run() throws {
        if file == BackupFile.standardStream || BackupFile.isBackup(file) {
            return try verifyBackup()
        }
        do {
            let text = try File.readText(file, bytesMax: Self.bytesMax)
            for verdict in try SavedFile.verify(text) { print(verdict) }
        } catch { throw Failure(.failed, "\(file): \(error)") }
    }

    private func verifyBackup() throws(Failure) {
        let backup = try CheckedBackup(file)
        let manifest = backup.manifest
        print(
            "the backup of \(manifest.node) of \(manifest.cluster) from \(manifest.time) is whole: "
                + "\(Quantities.counted(backup.fileCount, "file")), \(backup.rowCount) orders and events"
        )
    }
}
