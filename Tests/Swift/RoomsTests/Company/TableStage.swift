import Core
import Game
import JSON
import Link
import PlayerProtocol
import Testing

@testable import RoomMessages
@testable import Rooms

/// Drives one room, and can move it to a new owner at any moment.
final class TableStage {
    var room: Room
    private(set) var now: Instant = 5_000
    private(set) var clients: [TableClient] = []
    private(set) var reports: [String] = []
    /// What the lobby was told last.
    private(set) var offer: OpenTable?
    /// How many more frames arrive before the owner dies.
    var framesLeft = Int.max
    let sealer = SeatTokens(key: [UInt8](repeating: 7, count: 32))
    private var settings = RoomSettings()
    private let gateway = GatewayID(1)

    /// Seats players with the names "P0", "P1" and so on.
    init(
        players: Int, thinking: Duration = .zero,
        _ configure: (inout TableOptions) -> Void = { _ in }
    ) {
        var options = options(target: 1, turnSeconds: 0)
        (options.isHosted, options.hasStandIn) = (true, true)
        configure(&options)
        settings.botThinkTime = thinking...thinking
        let identity = TableIdentity(
            room: RoomCode("ABC234")!, options: options, secret: Seed(bytes: Array(1...32))!)
        room = Room(identity, settings: settings, now: now)
        for _ in 0..<players { join() }
    }

    subscript(index: Int) -> TableClient { clients[index] }
    var position: Position { room.table.position }

    @discardableResult
    func join(key: UInt64? = nil) -> TableClient {
        let name = "P\(clients.count)"
        return attach(connect(key), .join(name: name, nil))
    }

    @discardableResult
    func watch(key: UInt64? = nil, name: String? = nil) -> TableClient {
        attach(connect(key) { $0.spectatorName = name }, .watch)
    }

    @discardableResult
    func resume(_ earlier: TableClient, token: String? = nil) -> TableClient {
        let client = connect(earlier.profile.key)
        client.inherit(from: earlier)
        let claim = sealer.open(token ?? earlier.token!)!
        return attach(client, .resume(claim, version: earlier.version))
    }

    func disconnect(_ client: TableClient) {
        client.isIn = false
        change { Departures.detach(gateway, client.session, in: &room.state) }
    }

    /// - Returns: the code of an error, or else the type of the reply.
    @discardableResult
    func send(_ client: TableClient, _ input: RoomInput) -> String {
        client.inputCount += 1
        client.wantsToLeave = input == .leave
        (client.unanswered, client.reply) = (input, .null)
        sendUnanswered(client)
        return (client.reply["code"] ?? client.reply["type"])?.string ?? "nothing"
    }

    @discardableResult
    func ask(_ client: TableClient, _ request: RoomRequest) -> String {
        send(client, .table(request))
    }

    @discardableResult
    func sit(_ client: TableClient, on seat: Seat? = nil) -> String {
        ask(client, .sit(seat, name: "P\(client.session.rawValue)", picture: 5))
    }

    func wait(_ time: Duration) {
        let end = now + time
        while let next = room.nextDeadline, next <= end {
            now = max(now, next)
            var generator = SplitMix64(seed: room.table.version)
            change { room.advance(using: &generator) }
        }
        now = end
    }

    /// Waits until a page has shown all events, so that the turn's own time begins.
    func waitForPages() { wait(room.state.rhythm.backlog(at: now)) }

    /// Makes a move for the player on turn, if that player is connected.
    func playOne() {
        guard let seat = room.table.turn?.seat,
            let client = clients.last(where: { $0.isIn && $0.seat == seat })
        else { return }
        var generator = SplitMix64(seed: room.table.version)
        switch Bot(.easy).choose(room.table.view(for: .seat(seat)), using: &generator) {
        case .trump(let suit): send(client, .trump(suit))
        case .play(let card): send(client, .play(card, nil))
        case .house(let move): send(client, .house(move, nil))
        default: Issue.record("the bot found no move")
        }
    }

    func play(until isDone: () -> Bool) {
        for _ in 0..<10_000 {
            if isDone() { return }
            let version = room.table.version
            playOne()
            if room.table.version == version { wait(room.nextDeadline.map { $0 - now } ?? 0) }
        }
        Issue.record("the match does not advance")
    }

    func playMatch() {
        if !position.isRunning { ask(clients[0], .start) }
        play { position.isOver }
    }

    /// Continues the room from its record. The sessions rejoin and resend what has no answer.
    func takeOver() throws {
        let record = room.record(at: now)
        now += 1_000_000  // Each server has its own clock.
        room = try Room(record: record, revision: 0, settings: settings, now: now)
        #expect(room.record(at: now) == record)
        framesLeft = .max
        change {}
        for client in clients where client.isIn {
            let rejoin = Rejoin(
                viewer: Viewer(client.attachedSeat), roomInstance: room.state.instance,
                version: client.version)
            attach(client, .rejoin(rejoin))
            sendUnanswered(client)
        }
    }

    private func sendUnanswered(_ client: TableClient) {
        guard let input = client.unanswered,
            let sender = room.state.audience.connection(gateway, client.session)
        else { return }
        change {
            Inputs.handle(input, id: 1, index: client.inputCount, from: sender, in: &room.state)
        }
    }

    func connect(
        _ key: UInt64?, _ configure: (inout ClientProfile) -> Void = { _ in }
    ) -> TableClient {
        let number = UInt64(clients.count)
        var profile = ClientProfile(picture: UInt8(number % 7), key: key ?? 10_000 + number)
        configure(&profile)
        clients.append(
            TableClient(session: SessionID(number), profile: profile))
        return clients.last!
    }

    @discardableResult
    func attach(_ client: TableClient, _ attach: Attach) -> TableClient {
        let arrival = Arrival(
            gateway: gateway, session: client.session, id: 1, profile: client.profile)
        change {
            do {
                try room.handle(attach, of: arrival)
            } catch { (client.refusal, client.isIn) = (error as? ErrorCode, false) }
        }
        return client
    }

    func change(_ body: () -> Void) {
        room.begin(at: now, tokens: TokenIssuer(sealer: sealer))
        body()
        var (effects, generator) = ([RoomEffect](), SplitMix64(seed: 0))
        _ = room.finishOrAbort(reportsResults: false, using: &generator, effects: &effects)
        room.state.audience.release(through: .max, into: &effects)
        for case .reported(_, let name) in effects { reports.append(name) }
        for case .vacancy(_, _, let table) in effects { offer = table }
        for case .send(_, let frame) in effects where framesLeft > 0 {
            framesLeft -= 1
            deliver(frame)
        }
    }

    private func deliver(_ frame: RoomFrame) {
        func client(_ session: SessionID) -> TableClient { clients[Int(session.rawValue)] }
        switch frame {
        case .attached(let session, let attached, let message):
            (client(session).isIn, client(session).attachedSeat) = (true, attached.seat)
            if let message { client(session).reply = client(session).receive(message) }
        case .output(let sessions, _, let message):
            for session in sessions { client(session).receive(message) }
        case .acknowledged(let session, _, let message?):
            // A gateway does not rejoin after an acknowledged leave.
            if client(session).unanswered == .leave { client(session).isIn = false }
            client(session).unanswered = nil
            client(session).reply = client(session).receive(message)
        case .close(let session, let code):
            (client(session).isIn, client(session).closeCode) = (false, code)
        default: Issue.record("unexpected: \(frame)")
        }
    }
}
