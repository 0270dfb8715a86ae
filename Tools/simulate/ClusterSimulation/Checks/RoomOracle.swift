internal import Core
internal import Game
internal import Gossip
internal import JSON
internal import Link
internal import RoomMessages
internal import Rooms
internal import Simulation

/// Checks all frames that servers send against the invariants R1 to R3 and R5
/// (docs/architecture.md).
final class RoomOracle {
    private struct RoomVersion: Hashable {
        var instance: UInt64
        var version: UInt64

        func _rawHashValue(seed: Int) -> Int { (instance &+ version).plainHash(seed: seed) }
    }

    private struct Layout {
        let placement: Rendezvous
        let instances: [NodeID: ServerInstance]
        /// The nodes that have installed the view.
        var knownBy: Set<ServerInstance> = []
    }

    /// A session on one server. A server that was paused may still answer a session whose room has
    /// moved. Its answers are not compared with those of other servers.
    struct Recipient: Hashable {
        let server: ServerInstance
        let session: SessionID

        func _rawHashValue(seed: Int) -> Int {
            (server.id.rawValue ^ server.instance &+ session.rawValue).plainHash(seed: seed)
        }
    }

    /// The history of one room.
    struct RoomHistory {
        let code: RoomCode
        /// The newest version that any session has received.
        var acknowledged: UInt64 = 0
        /// The holders with the latest committed state.
        var safe: (epoch: UInt64, holders: [ServerInstance])?
    }

    private(set) var fault: (Violation.Invariant, String)?
    /// A digest of the public events of each version.
    private var digests: [RoomVersion: UInt64] = [:]
    private var rooms: [Recipient: UInt64] = [:]
    private(set) var histories: [UInt64: RoomHistory] = [:]
    /// The room and version at which each chat text appeared.
    private var chatTexts: [String: RoomVersion] = [:]
    private var layouts: [UInt64: Layout] = [:]
    private var lineage: UInt64?
    private(set) var deck = DeckOracle()
    private var alive: [Int: ServerInstance] = [:]
    private(set) var nodeOfServer: [NodeID: Int] = [:]
    private let replicas: Int
    /// Whether players change seats and rules. Then `SightCheck` takes the place of `deck`.
    private let seatsChange: Bool
    /// For `SightCheck`: the seed of each hand, by its commitment.
    private(set) var seeds: [String: Seed] = [:]

    init(replicas: Int, seatsChange: Bool) {
        self.replicas = replicas
        self.seatsChange = seatsChange
    }

    func expect(
        _ condition: Bool, _ invariant: Violation.Invariant, _ text: @autoclosure () -> String
    ) {
        if !condition, fault == nil { fault = (invariant, text()) }
    }

    // MARK: Events

    func began(_ server: ServerInstance, at node: Int) {
        alive[node] = server
        nodeOfServer[server.id] = node
    }

    func ended(node: Int) { alive[node] = nil }

    /// Begins a new history for a room that was restored without its latest state, for a reason that
    /// `RoomPromise` has accepted. All checks apply to that history.
    func wentBack(_ room: RoomStatus) {
        histories[room.instance]?.acknowledged = 0
        digests = digests.filter { $0.key.instance != room.instance }
        chatTexts = chatTexts.filter { $0.value.instance != room.instance }
        deck.forget(room.instance)
    }

    func learned(_ view: View, by node: ServerInstance) {
        if let former = lineage, Lineage.supersedes(view.lineage, former) { recovered(to: view) }
        lineage = lineage ?? view.lineage
        if layouts[view.number] == nil {
            layouts[view.number] = Layout(
                placement: Rendezvous(view, replicas: replicas),
                instances: Dictionary(
                    uniqueKeysWithValues: view.servers.map { ($0.id, $0.serverInstance) }))
        }
        layouts[view.number]?.knownBy.insert(node)
    }

    /// A recovery from an earlier view uses the numbers of the later ones again.
    private func recovered(to view: View) {
        lineage = view.lineage
        layouts = layouts.filter { $0.key < view.number }
        for (instance, history) in histories {
            histories[instance]?.safe = history.safe.map {
                (min($0.epoch, view.number - 1), $0.holders)
            }
        }
    }

    /// Checks a frame that a server sends.
    ///
    /// - Parameters:
    ///   - takeovers: how many rooms that server has taken over.
    ///   - table: returns the full state of a room on that server.
    /// - Returns: the version that the frame shows, if any.
    func released(
        _ frame: RoomFrame, by server: ServerInstance, takeovers: Int = 0,
        table: (RoomCode) -> Table?
    ) -> (room: UInt64, version: UInt64)? {
        let runner = DeckOracle.Runner(server: server, takeovers: takeovers)
        switch frame {
        case .attached(let session, let attached, let message):
            let recipient = Recipient(server: server, session: session)
            rooms[recipient] = attached.roomInstance
            deck.attached(recipient, as: attached.seat)
            checkSecrets(
                message ?? [], to: [session], attached.version, of: attached.roomInstance,
                attached.room, at: runner, table)
            recordVersion(attached.version, in: attached.roomInstance, attached.room)
            return (attached.roomInstance, attached.version)
        case .output(let audience, let version?, let message):
            guard let first = audience.first,
                let instance = rooms[Recipient(server: server, session: first)]
            else { return nil }
            recordVersion(version, in: instance, nil)
            if let code = histories[instance]?.code {
                checkSecrets(message, to: audience, version, of: instance, code, at: runner, table)
            }
            let place = RoomVersion(instance: instance, version: version)
            checkEvents(message, at: place, of: server)
            return (instance, version)
        case .acknowledged(let session, _, let message?):
            guard let instance = rooms[Recipient(server: server, session: session)],
                EventDigest.contains(#""type":"ok""#, in: message),
                let version = (try? JSONValue.parse(message))?["version"]?.int
            else { return nil }
            recordVersion(UInt64(version), in: instance, nil)
            return (instance, UInt64(version))
        default: return nil
        }
    }

    /// Checks R1: a version has the same events each time.
    private func checkEvents(_ message: [UInt8], at place: RoomVersion, of server: ServerInstance) {
        guard message.starts(with: #"{"type":"events""#.utf8) else { return }
        let digest = EventDigest.of(message)
        guard let before = digests.updateValue(digest, forKey: place) else {
            return checkChat(message, at: place)
        }
        expect(
            before == digest, .oneHistory,
            """
            version \(place.version) of \(name(of: place.instance)) was sent with other events a \
            second time by \(server.id): \(String(decoding: message, as: UTF8.self))
            """)
    }

    /// Checks R5 against the real hands.
    private func checkSecrets(
        _ message: [UInt8], to audience: [SessionID], _ version: UInt64, of instance: UInt64,
        _ code: RoomCode, at runner: DeckOracle.Runner, _ table: (RoomCode) -> Table?
    ) {
        guard !seatsChange else {
            if EventDigest.contains("commitment", in: message), let table = table(code) {
                learnSeeds(of: table)
            }
            return
        }
        if deck.lacks(version, of: instance, at: runner) {
            // The room may have ended in the turn that committed this version. An older state
            // does not show which cards the seat may see.
            guard let table = table(code), table.instance == instance else { return }
            deck.learn(table, instance, at: runner)
        }
        if let leak = deck.leak(
            in: message, to: audience, by: runner.server, version: version, of: instance)
        {
            expect(
                false, .secrets,
                "\(code) at version \(version): \(leak), in \(String(decoding: message, as: UTF8.self))"
            )
        }
    }

    private func learnSeeds(of table: Table) {
        for hand in stride(from: 1, through: table.position.handNumber, by: 1) {
            let seed = table.identity.secret.subkey(hand)
            let commitment = Commitment(seed: seed, room: table.identity.room, hand: hand)
            seeds[Hex.encode(commitment.bytes)] = seed
        }
    }

    private func recordVersion(_ version: UInt64, in instance: UInt64, _ code: RoomCode?) {
        if let code, histories[instance] == nil { histories[instance] = RoomHistory(code: code) }
        guard let before = histories[instance]?.acknowledged, version > before else { return }
        histories[instance]?.acknowledged = version
    }

    /// Checks R3: each chat text appears once.
    private func checkChat(_ message: [UInt8], at place: RoomVersion) {
        guard EventDigest.contains(#""type":"said""#, in: message),
            let frame = try? JSONValue.parse(message)
        else { return }
        for event in frame["events"]?.array ?? [] where event["type"]?.string == "said" {
            guard let text = event["text"]?.string else { continue }
            if let before = chatTexts[text] {
                expect(
                    false, .inputOnce,
                    "'\(text)' appeared at version \(before.version) and at \(place.version)")
            }
            chatTexts[text] = place
        }
    }

    /// Checks R2 after a takeover: the room has every version that a session has received.
    func check(
        _ roomStatuses: [RoomStatus], at server: ServerInstance,
        wasTakenOver: (RoomStatus) -> Bool
    ) {
        for status in roomStatuses {
            if histories[status.instance] == nil {
                histories[status.instance] = RoomHistory(code: status.code)
            }
            let history = histories[status.instance]
            // A server that was paused may take a room over in an outdated view. That is harmless
            // as long as no successor accepts its copy.
            let isShutOut = !status.isSafe && status.epoch < (history?.safe?.epoch ?? 0)
            if wasTakenOver(status), !isShutOut, let history {
                expect(
                    status.version >= history.acknowledged, .acknowledgedStays,
                    """
                    \(server.id) continues \(status.code) at version \(status.version), and \
                    \(history.acknowledged) was acknowledged
                    """)
            }
            guard status.isSafe, status.epoch >= (history?.safe?.epoch ?? 0) else { continue }
            if let safe = history?.safe, safe.epoch == status.epoch,
                safe.holders == status.holders
            {
                continue
            }
            histories[status.instance]?.safe = (status.epoch, status.holders)
        }
    }

    // MARK: Questions

    private func name(of instance: UInt64) -> String {
        histories[instance].map { "\($0.code)" } ?? "a room"
    }

    /// Adds a card to the message that its receiver may not see, for an injected bug.
    func addHiddenCard(_ message: [UInt8], to recipient: Recipient, _ version: UInt64) -> [UInt8] {
        guard let instance = rooms[recipient], message.last == UInt8(ascii: "}"),
            let card = deck.hiddenCard(to: recipient, version: version, of: instance)
        else { return message }
        return message.dropLast() + Array(#","hint":"\#(card)"}"#.utf8)
    }

    /// All sessions on this server that are in the same room.
    func sessionsInRoom(of recipient: Recipient) -> [SessionID] {
        guard let instance = rooms[recipient] else { return [recipient.session] }
        return rooms.filter { $0.key.server == recipient.server && $0.value == instance }.keys
            .map(\.session).sorted { $0.rawValue < $1.rawValue }
    }

    /// The newest version of a room with this code that any session has received.
    func newest(of code: RoomCode) -> UInt64 {
        instances(of: code).compactMap { histories[$0]?.acknowledged }.max() ?? 0
    }

    /// The rooms that had this code.
    func instances(of code: RoomCode) -> [UInt64] {
        histories.filter { $0.value.code == code }.keys.sorted()
    }

    /// Whether all servers of a room have died at once (`Limit.serversLost`). These are its owner and successors
    /// in the view of its newest state, or in a later one: no survivor can tell whether those have played on.
    /// If all servers that had a later view have died, no survivor can even tell which those were.
    ///
    /// - Parameter view: the servers outside of it count as gone.
    func mayBeLost(_ instance: UInt64, in view: View? = nil) -> Bool {
        guard let safe = histories[instance]?.safe, let code = histories[instance]?.code else {
            return true
        }
        let present = Set(alive.values).filter {
            view == nil || view?.server($0.id)?.instance == $0.instance
        }
        if safe.holders.allSatisfy({ !present.contains($0) }) { return true }
        for (number, layout) in layouts where number >= safe.epoch {
            let place = layout.placement.place(PlacementKey(code: code.number))
            let holders = [place?.owner, place?.successor, place?.third].compactMap { id in
                id.flatMap { layout.instances[$0] }
            }
            if present.isDisjoint(with: holders) || present.isDisjoint(with: layout.knownBy) {
                return true
            }
        }
        return false
    }

    func mayBeLost(_ code: RoomCode) -> Bool {
        let instances = instances(of: code)
        return instances.isEmpty || instances.contains { mayBeLost($0) }
    }
}
