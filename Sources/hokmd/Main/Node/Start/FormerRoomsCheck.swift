import Keys
import Logging
import NIOCore
import NIOPosix
import StoreMessages
import StoreRuntime
import StoreSQLite
import Text

/// Reads `rooms.db` for the import, and ends a start that would lose its rooms. It runs before gossip, so
/// such a start changes nothing, and the next one has all rooms.
struct FormerRoomsCheck {

    let settings: Settings
    let keyring: Keyring
    let folder: String

    /// How long the start waits for a fault to pass. With a shorter time, systemd would count the
    /// restarts as too frequent, and give up.
    private static let patience = Duration.seconds(10)
    private static let retryInterval = TimeAmount.milliseconds(200)

    func run(log: Logger) async throws(Failure) -> FoundRooms {
        let end = ContinuousClock.now + Self.patience
        var logged: StoreProblem?
        while true {
            let file: RoomsFile
            do { file = try RoomsFile(FormerFiles(in: folder), keyring: keyring) } catch {
                let failure = failure(for: error)
                guard failure.code == .unavailable, .now < end else { throw failure }
                if exchange(&logged, with: error) != error {
                    log.warning("start waits", metadata: ["reason": "\(failure.reason)"])
                }
                let loop = NIOSingletons.posixEventLoopGroup.next()
                try? await loop.scheduleTask(in: Self.retryInterval) {}.futureResult.get()
                continue
            }
            let rooms = file.rooms.records.count
            guard rooms > 0, let wrongSetting else {
                let loss = file.loss.map {
                    "\($0.description(for: FormerFiles.roomsName)); \(Quantities.counted(rooms, "room")) could be read"
                }
                return FoundRooms(rooms: file.rooms, loss: loss)
            }
            throw refusal(
                .badConfiguration,
                "rooms.db has \(Quantities.counted(rooms, "room")), but \(wrongSetting)")
        }
    }

    /// The setting with which the node would not continue its rooms, and the remedy.
    private var wrongSetting: String? {
        if settings.storeFolder == nil { return "durability is off; set it to auto or move" }
        return settings.changeOfOwner(of: folder, keyring: keyring)
    }

    private func failure(for kind: StoreProblem) -> Failure {
        let problem = kind.description(for: FormerFiles.roomsName)
        return switch kind {
        case .otherKey:
            refusal(
                .badConfiguration,
                "\(problem): " + (wrongSetting ?? "put the former key back into key-file"))
        case .newer: refusal(.badConfiguration, "\(problem); run that release")
        case .otherSchema: refusal(.badConfiguration, "\(problem); undo that change")
        case .locked: refusal(.unavailable, "\(problem); end that process")
        case .readOnly:
            refusal(.unavailable, "\(problem); let the user of the service write rooms.db*")
        case .full, .ioError, .removed, .damaged, .commitsMissing, .foreign, .copy, .outdated:
            refusal(.unavailable, "rooms.db cannot be read: \(problem); free or repair the disk")
        }
    }

    private func refusal(_ code: Failure.Code, _ reason: String) -> Failure {
        Failure(
            code,
            "state directory \(folder): \(reason). To start without the stored rooms, move the files rooms.* away"
        )
    }
}
