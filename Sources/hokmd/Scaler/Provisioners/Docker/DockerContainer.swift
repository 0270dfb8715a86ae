internal import Core
internal import JSON

/// A server's container, as a row of `GET /containers/json`.
struct DockerContainer: Sendable {
    enum State {
        /// It was created, and has not started yet.
        case created
        /// It has a process, which may be paused.
        case running
        /// It ended with an exit code other than 0.
        case failed
        case ended
        case removing
    }

    let id: String
    let instance: InstanceID
    let state: State
    let createdAt: Moment
    let version: String?

    static let labelPrefix = "hokmd."
    static let scopeLabel = labelPrefix + "scope"
    static let instanceLabel = labelPrefix + "instance"
    static let versionLabel = labelPrefix + "version"

    init?(_ row: JSONValue) {
        guard let id = row["Id"]?.string, let word = row["State"]?.string,
            let name = row["Labels"]?[Self.instanceLabel]?.string,
            let seconds = row["Created"]?.int, (0..<1 << 40).contains(seconds)
        else { return nil }
        self.id = id
        instance = InstanceID(name)
        createdAt = Moment(seconds: Int64(seconds))
        version = row["Labels"]?[Self.versionLabel]?.string
        state =
            switch word {
            case "created": .created
            case "exited": row["Status"]?.string?.hasPrefix("Exited (0)") == true ? .ended : .failed
            case "dead": .ended
            case "removing": .removing
            // A container in an unknown state must be neither removed nor forgotten.
            default: .running
            }
    }
}
