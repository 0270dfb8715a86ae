import Core
import Game
import Logging
import NodeAdmin
import RoomMessages
import Synchronization
import Testing

@testable import hokmd

@Suite struct JournalLinesTests {
    private final class Lines: Sendable {
        let all = Mutex<[(event: String, fields: Logger.Metadata)]>([])
    }

    private struct Handler: LogHandler {
        let lines: Lines
        var metadata: Logger.Metadata = [:]
        var logLevel = Logger.Level.info

        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            lines.all.withLock { $0.append(("\(event.message)", event.metadata ?? [:])) }
        }
    }

    private let journal = RoomJournal { _ in "m2" }
    private let written = Lines()
    private var lines: JournalLines
    private var generator = SplitMix64(seed: 1)

    init() {
        lines = JournalLines(log: Logger(label: "") { [written] _ in Handler(lines: written) })
    }

    private mutating func note(_ event: RoomNote.Event, times: Int, at second: Int) {
        for _ in 0..<times {
            journal.add(RoomNote(.random(using: &generator), event, lasting: .seconds(second)))
        }
        lines.write(journal.takeUnlogged(), now: .origin + .seconds(second))
    }

    @Test mutating func `a whole failover is one line with its rooms`() throws {
        let node = NodeID(name: "m2")
        note(.interrupted(.balancerLost(node)), times: 1, at: 0)
        note(.interrupted(.ownerFailed(node)), times: 300, at: 2)
        note(.interrupted(.awaitedSuccessor(node)), times: 200, at: 3)
        note(.sessionBegan(nil), times: 5, at: 10)
        let all = written.all.withLock { $0 }
        let fields = try #require(all.first?.fields)
        #expect(all.count == 1 && fields["peer"] == "m2" && fields["count"] == "501")
        #expect(fields["longest-ms"] == "3000")
        #expect(fields["taken-over"]?.description.split(separator: ",").count == 300)
    }

    /// 100,000 players who stay for 20 minutes end 83 sessions and 21 rooms a second.
    @Test mutating func `a full node omits no line, and a flood stays below journald's limit`() {
        for second in 0..<60 { note(.opened, times: 83 + 2 * 21, at: second) }
        #expect(
            written.all.withLock { exchange(&$0, with: []) }.allSatisfy {
                $0.event == "room opened"
            })
        for second in 60..<90 { note(.opened, times: 2_500, at: second) }
        let all = written.all.withLock { $0 }
        let omitted = all.compactMap { $0.fields["count"].flatMap { Int($0.description) } }
        #expect(all.count < 10_000 && all.count - omitted.count + omitted.reduce(0, +) == 75_000)
    }
}
