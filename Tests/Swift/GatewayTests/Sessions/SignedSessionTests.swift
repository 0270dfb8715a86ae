import Core
import Game
import PlayerProtocol
import RoomMessages
import Testing

@testable import Gateway

@Suite struct SignedSessionTests {
    private var bench: TableBench
    private let token = TokenFixture.signed(#"{"sub":"u1","exp":2e9,"name":"Ana"}"#)
    private let rated = TokenFixture.signed(
        #"{"sub":"u1","exp":2e9,"name":"Ana","hokm":{"pool":"a","rating":7}}"#)
    private let ratedUser = SignedUser(id: "u1", pool: "a", rating: 7)

    init() throws { bench = try Self.bench(.required) }

    private static func bench(_ mode: AuthMode) throws -> TableBench {
        TableBench(authenticator: try TokenFixture().authenticator(mode: mode))
    }

    private mutating func ask(_ type: String, _ token: String?, _ more: String = "")
        -> [TableBench.Event]
    {
        let auth = token.map { #","auth":"\#($0)""# } ?? ""
        return bench.player(#"{"type":"\#(type)","id":1,"room":"\#(bench.room)"\#(auth)\#(more)}"#)
    }

    private func attach(
        _ attach: Attach, id: Int64? = 1, as user: SignedUser? = SignedUser(id: "u1")
    )
        -> TableBench.Event
    {
        var profile = ClientProfile()
        profile.user = user
        return .to(anna, .attach(bench.id, id: id, bench.room, attach, profile))
    }

    private func refusal(_ refusal: AuthRefusal) -> TableBench.Event {
        .send(ServerMessage.error(re: 1, code: refusal.code, text: refusal.message))
    }

    private func rejoin(_ viewer: Viewer, as user: SignedUser?) -> TableBench.Event {
        attach(.rejoin(Rejoin(viewer: viewer, roomInstance: 77, version: 5)), id: nil, as: user)
    }

    @Test(arguments: ["", #","name":"Eve""#, #","name":"\u0000""#])
    mutating func `the room gets the user and the name of the token`(name: String) {
        #expect(ask("join", token, name) == [attach(.join(name: "Ana", nil))])
    }

    @Test mutating func `without a name in the token, the client's or a neutral one counts`() {
        let nameless = TokenFixture.signed()
        #expect(ask("join", nameless, #","name":"Eve""#) == [attach(.join(name: "Eve", nil))])
        _ = bench.server(anna, .refused(bench.id, .roomFull))
        #expect(ask("join", nameless) == [attach(.join(name: "Player 100", nil))])
    }

    @Test(
        arguments: [
            (" Ana\nB\u{0}\u{202E}", "Ana B"), ("می\u{200C}نا", "می\u{200C}نا"), ("<b>", "<b>"),
            ("  " + String(repeating: "🂡", count: 99), String(repeating: "🂡", count: 24)),
            ("\u{7}\u{200B} ", nil), ("", nil),
        ] as [(String, String?)])
    func `a token's name is cleaned and cut`(claim: String, name: String?) {
        #expect(SessionIdentity.playerName(claim) == name)
    }

    @Test mutating func `a user whose name the word filter lists plays under a neutral one`() {
        bench.screen = { body, _ in body.name == "Ana" ? .nameRefused : nil }
        #expect(ask("join", token) == [attach(.join(name: "Player 100", nil))])
    }

    @Test(arguments: ["create", "join", "quick", "watch"])
    mutating func `no request for a place passes without a valid token`(type: String) {
        #expect(ask(type, nil, #","name":"Eve""#) == [refusal(.missing)])
        #expect(ask(type, TokenFixture.signed(#"{"sub":"u1","exp":-99}"#)) == [refusal(.expired)])
        #expect(ask(type, "") == [refusal(.malformed)])
        guard case .to = ask(type, token).first else {
            Issue.record("the valid token was refused")
            return
        }
    }

    @Test mutating func `a resume needs no token, and inherits no earlier user`() {
        _ = ask("join", token)
        _ = bench.server(anna, .refused(bench.id, .roomFull))
        let claim = SeatClaim(
            room: bench.room, seat: Seat.all[1], roomInstance: 77, generation: 1, expires: 9)
        let seatToken = TableBench.tokens.seal(claim)
        #expect(
            ask("resume", nil, #","token":"\#(seatToken)","version":3"#)
                == [attach(.resume(claim, version: 3), as: nil)])
    }

    @Test mutating func `guests play if tokens are optional, but a bad token is refused`() throws {
        bench = try Self.bench(.optional)
        #expect(ask("join", "a.b.c", #","name":"Eve""#) == [refusal(.malformed)])
        #expect(ask("join", nil, #","name":"Eve""#) == [attach(.join(name: "Eve", nil), as: nil)])
    }

    @Test mutating func `a token is an unknown field if tokens are off`() throws {
        bench = try Self.bench(.off)
        let missing = ServerMessage.badMessage(re: 1, WrongField("name", "is missing"))
        #expect(ask("join", token) == [.send(missing)])
        #expect(
            ask("join", nil, #","auth":5,"name":"Eve""#)
                == [attach(.join(name: "Eve", nil), as: nil)])
    }

    @Test mutating func `beyond the address's quota, only a bad token ends the connection`() {
        bench.allowsBadToken = false
        #expect(ask("watch", nil) == [refusal(.missing)])
        #expect(ask("watch", token) == [attach(.watch)])
        _ = bench.server(anna, .refused(bench.id, .noSuchRoom))
        #expect(
            ask("watch", "a.b.c") == [
                refusal(.malformed), .player(.count(.tooManyMessages)),
                .player(.close(.tooManyMessages)),
            ])
    }

    @Test mutating func `a spectator sits under the token's name, also after a move`() throws {
        _ = ask("watch", token)
        _ = bench.server(anna, .attached(bench.id, bench.attached(5, seat: 4), message: nil))
        _ = try bench.move()
        _ = bench.server(anna, .attached(bench.id, bench.attached(5, seat: 4), message: nil))
        #expect(bench.up(anna) == [rejoin(.spectator, as: SignedUser(id: "u1"))])
        let sit = RoomInput.table(.sit(nil, name: "Ana", picture: 0))
        #expect(bench.player(#"{"type":"sit","name":"Eve"}"#) == [bench.input(anna, 1, sit)])
        #expect(bench.player(#"{"type":"sit"}"#) == [bench.input(anna, 2, sit)])
    }

    @Test mutating func `a rejoin names its user`() {
        _ = ask("join", token)
        _ = bench.server(anna, .attached(bench.id, bench.attached(5), message: nil))
        #expect(bench.up(anna) == [rejoin(.seat(Seat.all[1]), as: SignedUser(id: "u1"))])
    }

    @Test mutating func `a user without preferences asks the ordinary lobby`() throws {
        let lobby = try #require(bench.table.router.routeToLobby.node)
        #expect(ask("quick", token) == [.to(lobby, .seek(bench.id, id: 1, name: "Ana"))])
    }

    @Test
    mutating func `a user's list goes to the lobby again after a move`()
        throws
    {
        let lobby = try #require(bench.table.router.routeToLobby.node)
        _ = ask(
            "quick",
            TokenFixture.signed(#"{"sub":"u1","exp":2e9,"name":"Ana","hokm":{"avoid":["u2"]}}"#))
        _ = bench.server(lobby, .queued(bench.id, id: 1, position: 1))
        var user = SignedUser(id: "u1", pool: "")
        user.avoided = [Revocations.digest(of: "u2")]
        let (former, sent) = try bench.move()
        #expect(
            sent == [.to(lobby, .seek(bench.id, id: 9, name: "Ana", user: user, replaces: former))])
    }

    @Test mutating func `a user who is removed from the queue gets the same notice as at a table`()
        throws
    {
        let lobby = try #require(bench.table.router.routeToLobby.node)
        _ = ask("quick", rated)
        _ = bench.server(lobby, .queued(bench.id, id: 1, position: 1))
        let events = bench.server(lobby, .refused(bench.id, .removed))
        #expect(events.contains(.send(Revocations.notice)))
        #expect(events.contains(.player(.close(.left))))
    }

    /// Returns the server of the lobby.
    private mutating func attachToAssignedSeat() throws -> NodeID {
        let lobby = try #require(bench.table.router.routeToLobby.node)
        let (seat, players) = (Seat.all[2], [Seat.all[0], Seat.all[2]])
        #expect(
            ask("quick", rated)
                == [.to(lobby, .seek(bench.id, id: 1, name: "Ana", user: ratedUser))])
        #expect(
            bench.server(lobby, .assigned(bench.id, bench.room, seat, players: players))
                == [attach(.matched(name: "Ana", seat, players: players), as: ratedUser)])
        return lobby
    }

    @Test mutating func `a user who is refused at his table asks the matchmaker again`() throws {
        let lobby = try attachToAssignedSeat()
        #expect(
            bench.server(anna, .refused(bench.id, .overloaded)) == [
                .to(lobby, .seek(bench.id, id: 1, name: "Ana", wasFull: true, user: ratedUser))
            ])
    }

    @Test mutating func `an assigned table is not opened again on a new owner`() throws {
        _ = try attachToAssignedSeat()
        #expect(
            bench.install(view(2, [berta])) == [
                .to(berta, .withdraw(bench.id, bench.room)),
                .to(berta, .seek(bench.id, id: 1, name: "Ana", user: ratedUser)),
            ])
    }
}
