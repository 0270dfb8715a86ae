internal import Core
internal import JSON
internal import PlayerProtocol
internal import Simulation

/// The person or program behind a `PageConnection`.
protocol Page: AnyObject {
    var name: String { get }
    /// The request for a place on a new connection.
    func greeting() -> JSONValue
    /// The request on the second socket of a move.
    func resumption(ticket: String) -> JSONValue
    func received(_ message: JSONValue, isRefusal: Bool)
    /// The socket is gone, or another one takes its place.
    func disconnected()
    /// The user is done, or another session has taken the place.
    func end()
}

/// Simulates the connection of the game's page (`WebClient/js/connection.js`) on a phone that may fall asleep.
///
/// It connects again after any loss, follows `move`, gives up a silent socket, and stays away after 4001.
final class PageConnection: SocketOwner {
    enum Sleep {
        /// The network is off.
        case silent
        /// The browser still answers Pings, but the page does not run.
        case frozen
    }

    private struct Socket {
        let id: SocketID
        let node: Int
        /// The `id` of the request for a place, and when it was sent, until it has a reply.
        var request: (id: Int, at: Instant)?
        /// Whether a move from it was refused. The room may still give the place to that move.
        var isDoubted = false
    }

    private unowned let site: SimulatedSite
    private unowned let page: any Page
    /// False for a simple client, which sends neither `confirms` nor `ping`, and ignores `move`.
    let isPage: Bool
    private var socket: Socket?
    /// The second socket of a move, with the ticket for it.
    private var move: (socket: Socket, ticket: String)?
    private var nextID = 1
    /// When to connect, or to give up the socket.
    private var connectAt: Instant
    private var pingAt = Instant.never
    private var sleep: (kind: Sleep, until: Instant, events: [() -> Void])?
    private var wokeAt = Instant.origin
    /// The Pings that were answered while the phone was awake.
    private(set) var pongs = 0

    /// In milliseconds.
    private static let silenceMax = 8_000
    private static let simpleSilenceMax = 60_000
    private static let pingInterval = 3_000

    init(of page: any Page, isPage: Bool, site: SimulatedSite) {
        self.page = page
        self.isPage = isPage
        self.site = site
        connectAt = site.moment(in: 0...0)
    }

    var nextDeadline: Instant { sleep?.until ?? min(connectAt, pingAt) }
    var isAsleep: Bool { sleep != nil }

    func fallAsleep(_ kind: Sleep, for time: ClosedRange<Int>) {
        site.count("slept_\(kind)")
        site.players.reader?("\(page.name) is \(kind)")
        sleep = (kind, site.moment(in: time), [])
    }

    func wake() {
        if let slept = sleep.take() {
            wokeAt = site.now
            expectFrame()
            for event in slept.events { event() }
        } else if connectAt <= site.now {
            lose(isNoticed: true)
            socket = open()
            expectFrame()
        } else if pingAt <= site.now {
            pingAt = site.moment(in: Self.pingInterval...Self.pingInterval)
            guard let socket else { return }
            // The players' network may be down with that of the cluster.
            if site.pools?.isCutOff(socket.node) == true, site.random.chance(0.5) {
                return lose(isNoticed: false)
            }
            send(["type": "ping"])
            if site.random.chance(0.1) { site.send(ControlFrame.sendAway, on: socket.id) }
        }
    }

    private func open() -> Socket? {
        site.players.knownGateways.randomElement(using: &site.random).map {
            Socket(id: site.connect(self, to: $0), node: $0)
        }
    }

    private func expectFrame() {
        guard connectAt != .never else { return }
        let time = isPage ? Self.silenceMax : Self.simpleSilenceMax
        connectAt = site.moment(in: socket == nil ? 100...1_000 : time...time)
    }

    /// Gives the sockets up, and connects again soon.
    ///
    /// - Parameter isNoticed: false if the gateway does not learn of that.
    func lose(isNoticed: Bool) {
        for lost in [socket.take(), move.take()?.socket].compactMap({ $0 }) {
            if isNoticed {
                site.close(lost.id)
            } else {
                // Only a client that can't be drawn by a Pong may leave a socket behind that answers.
                site.pools?.abandon(lost.id, answersPings: isPage && lost.request == nil)
            }
        }
        pingAt = .never
        page.disconnected()
        expectFrame()
    }

    func close() {
        connectAt = .never
        sleep = nil
        lose(isNoticed: true)
    }

    @discardableResult
    func send(_ message: JSONValue, on target: SocketID? = nil) -> Int {
        var message = message
        nextID += 1
        message["id"] = .int(Int64(nextID))
        guard let target = target ?? socket?.id else { return nextID }
        site.players.reader?("\(page.name) sends \(message) on \(target.number)")
        site.send(message.bytes, on: target)
        return nextID
    }

    // MARK: Events of the sockets

    /// - Returns: whether the event must wait until the phone wakes up.
    private func postpones(_ event: @escaping () -> Void) -> Bool {
        sleep?.events.append(event)
        return sleep != nil
    }

    func opened(_ id: SocketID) {
        if postpones({ [unowned self] in opened(id) }) { return }
        var request: JSONValue
        if id == socket?.id {
            request = page.greeting()
        } else if let move, id == move.socket.id {
            request = page.resumption(ticket: move.ticket)
        } else {
            return
        }
        if isPage { request["confirms"] = true }
        let sent = (send(request, on: id), site.now)
        if id == socket?.id { socket?.request = sent } else { move?.socket.request = sent }
        if isPage { pingAt = site.moment(in: 0...Self.pingInterval) }
    }

    func pinged(_ id: SocketID) {
        if sleep?.kind == .silent, postpones({ [unowned self] in pinged(id) }) { return }
        if sleep == nil { pongs += 1 }
        site.send(ControlFrame.ping, on: id)
    }

    func received(_ bytes: [UInt8], on id: SocketID) {
        if postpones({ [unowned self] in received(bytes, on: id) }) { return }
        guard let message = try? JSONValue.parse(bytes) else {
            return site.players.expect(false, .rest, "\(page.name) received no JSON")
        }
        site.players.reader?("\(page.name) receives \(message) on \(id.number)")
        if id == move?.socket.id, !finishMove(with: message) { return }
        guard let socket, id == socket.id else { return }
        expectFrame()
        let request = socket.request.flatMap { message["re"]?.int == $0.id ? $0 : nil }
        if let request {
            self.socket?.request = nil
            site.pools?.answered(page.name, at: socket.node, askedAt: max(request.at, wokeAt))
        }
        if let ticket = message["move_token"]?.string {
            if isPage, move == nil { move = open().map { ($0, ticket) } }
            return
        }
        page.received(message, isRefusal: request != nil && message["type"] == "error")
    }

    /// - Returns: whether the second socket has the place now.
    private func finishMove(with reply: JSONValue) -> Bool {
        guard let second = move?.socket, reply["re"]?.int == second.request?.id else {
            return false
        }
        move = nil
        guard reply["type"] != "error" else {
            site.close(second.id)
            socket?.isDoubted = true
            if socket == nil { lose(isNoticed: true) }
            return false
        }
        site.count(
            "moved_\(reply["type"] == "queued" ? "queued" : reply["seat"]?.int == nil ? "spectator" : "player")"
        )
        if let former = socket { site.close(former.id) }
        socket = second
        page.disconnected()
        return true
    }

    func closed(_ id: SocketID, code: UInt16?) {
        if postpones({ [unowned self] in closed(id, code: code) }) { return }
        let hasAsked = move?.socket.request != nil
        if id == move?.socket.id {
            guard !hasAsked else { return lose(isNoticed: true) }
            move = nil
        } else if id != socket?.id {
            return
        } else if hasAsked {
            socket = nil
        } else if code == CloseCode.takenOver.rawValue, socket?.isDoubted == false {
            site.players.expect(
                false, .fairness,
                "\(page.name) has one device, and another session has taken its place")
            page.end()
        } else {
            lose(isNoticed: true)
        }
    }
}
