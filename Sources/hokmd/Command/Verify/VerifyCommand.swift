import ArgumentParser
import Game
import JSON

/// `hokmd verify`: checks the deals in saved events against the commitments that the server sent
/// before them.
struct VerifyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify",
        abstract: "Checks that saved hands were dealt as the server had committed to.",
        discussion: """
            FILE contains what a client received: `events` frames, replays or single events, as \
            one JSON value per line or as an array. Each `hand` is checked against the `deal` of its \
            number, and the cards that were shown against the deck. The file may have several \
            matches, with any house rules.
            """)

    @Argument(help: "The saved events.")
    var file: String

    func run() throws {
        let bytes: [UInt8]
        do throws(SettingsError) {
            bytes = try TextFile.readText(file)
        } catch { throw Failure(.failed, error.description) }
        let events: [JSONValue]
        do throws(SavedEvents.Fault) {
            events = try SavedEvents.read(bytes)
        } catch { throw Failure(.failed, "\(file): \(error)") }
        let verdicts: [SavedHands.Verdict]
        do throws(SavedHands.Fault) {
            verdicts = try SavedHands.verify(events)
        } catch { throw Failure(.failed, "\(file): \(error)") }
        guard !verdicts.isEmpty else {
            throw Failure(.failed, "\(file): the file contains no hand with its deal")
        }
        for verdict in verdicts { print(verdict.description) }
    }
}
