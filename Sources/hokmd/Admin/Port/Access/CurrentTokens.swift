internal import Logging
internal import Synchronization

/// The tokens that the admin port accepts. An operator can be added or removed without a restart.
final class CurrentTokens: Sendable {
    private let log: Logger
    private let state: Mutex<[AdminToken]>

    init(_ tokens: [AdminToken], log: Logger) {
        self.log = log
        state = Mutex(tokens)
    }

    var tokens: [AdminToken] { state.withLock { $0 } }

    func replace(by new: [AdminToken]) {
        guard state.withLock({ exchange(&$0, with: new) }) != new else { return }
        log.notice("admin tokens reloaded", metadata: ["tokens": "\(new.count)"])
    }
}
