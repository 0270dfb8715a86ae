internal import Synchronization

/// Has the causes of alarms that a service finds while it works, such as an invalid file at a reload. A
/// cause stays until that service replaces or removes it.
package final class AlarmBoard: Sendable {
    private let posted = Mutex<[AlarmKind: AlarmCause]>([:])

    package init() {}

    package var causes: [AlarmCause] {
        posted.withLock { posted in AlarmKind.allCases.compactMap { posted[$0] } }
    }

    /// - Parameter summary: what is wrong; nil if the cause has ended.
    package func post(_ kind: AlarmKind, _ summary: String?) {
        posted.withLock { $0[kind] = summary.map { .advising(kind, $0) } }
    }
}
