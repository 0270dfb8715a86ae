import Game
import Gossip
import JSON
import Link
import Testing

@testable import RoomMessages
@testable import Rooms

/// Checks all frames that servers send against the invariants (docs/architecture.md).
final class RoomOracle {
    private struct Place: Hashable {
        var instance: UInt64
        var version: UInt64
    }

    /// The public events of each version, without remaining times.
    private var delivered: [Place: [JSONValue]] = [:]
    private var chatTexts: [String: RoomCode] = [:]
    private var received: [String: Int] = [:]
    private var rooms: [SessionID: Attached] = [:]
    /// The holders with the latest committed state of each room.
    private(set) var safePairs: [RoomCode: (epoch: UInt64, holders: [ServerInstance])] = [:]
    private var dead: Set<ServerInstance> = []
    private var views = ServerMap()
    /// Violations of the invariants.
    private(set) var faults: [String] = []

    func expect(_ isSo: Bool, _ fault: @autoclosure () -> String) {
        if !isSo { faults.append(fault()) }
    }

    func died(_ instance: ServerInstance) { dead.insert(instance) }
    func agreed(_ view: View) { views.learn(view) }
    func chatSent(_ text: String, in room: RoomCode) { chatTexts[text] = room }

    /// Checks R1 and R2: all sessions see the same history.
    func released(_ frame: RoomFrame, by server: ServerInstance) {
        switch frame {
        case .attached(let session, let attached, _):
            rooms[session] = attached
        case .output(let audience, let version?, let message):
            guard let room = audience.first.flatMap({ rooms[$0] }),
                let frame = try? JSONValue.parse(message)
            else { return }
            let place = Place(instance: room.roomInstance, version: version)
            let events = frame.eventsWithoutClock.filter { !$0.isCards }
            if let before = delivered[place] {
                expect(before == events, "\(room.room)'s version \(version) was told in two ways")
                return
            }
            delivered[place] = events
            for event in events {
                if let text = event["text"]?.string { received[text, default: 0] += 1 }
            }
        default: break
        }
    }

    func note(_ manager: RoomManager) {
        for (code, running) in manager.rooms.all where running.replication.isSafe {
            if running.replication.epoch >= safePairs[code]?.epoch ?? 0 {
                safePairs[code] = (
                    running.replication.epoch, running.replication.holders
                )
            }
        }
    }

    /// Whether a room may be lost. That is so if all holders of its newest state are gone, or all
    /// holders that a later view named, because they may have taken it over. It is also so if no
    /// remaining server knows such a view.
    func mayBeLost(_ room: RoomCode, among servers: [RoomManager]) -> Bool {
        guard let safe = safePairs[room] else { return true }
        return safe.holders.allSatisfy { dead.contains($0) }
            || (safe.epoch...views.number).contains { number in
                let pair = views.holders(of: room, in: number) ?? []
                return pair.allSatisfy { dead.contains($0) }
                    || !servers.contains { $0.map.holders(of: room, in: number) != nil }
            }
    }

    /// Checks R3: each chat text appears at most once.
    func checkOnce() {
        for (text, count) in received where count != 1 {
            expect(false, "'\(text)' was said \(count) times")
        }
    }

    func wasReceived(_ text: String) -> Bool { received[text] != nil }

    var texts: [String] { chatTexts.keys.sorted() }
    func room(of text: String) -> RoomCode? { chatTexts[text] }
}
