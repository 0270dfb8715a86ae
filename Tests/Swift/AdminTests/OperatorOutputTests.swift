import Admin
import Calls
import Glibc
import JSON
import Link
import NIOCore
import NIOPosix
import Testing
import Text

@testable import NodeAdmin
@testable import hokmd

/// What operators read, letter by letter.
@Suite struct OperatorOutputTests {
    private let plain = TerminalStyle(hasColour: false)

    /// The report as a command receives it.
    private func value<Report: Codable>(_ report: Report) throws -> Report {
        try Report(json: report.encodedJSON)
    }

    @Test func `a healthy node shows no details, and a second machine what the cluster needs`()
        throws
    {
        var status = Sample.status
        (status.seats, status.queue, status.rooms.paused) = (600, 0, 0)
        status.alarms = []
        status.scalerMode = "dry-run"
        status.policyFallback = "buffer"
        status.survives = try Survival(
            json: Array(
                #"{"any_one":[],"except":[{"kind":"machine","name":"x","loses":["quorum"]}]}"#.utf8)
        )
        for index in status.nodes.indices { status.nodes[index].machine = "x" }
        #expect(
            StatusScreen(status: try value(status), style: plain).lines.prefix { !$0.isEmpty }
                .joined(separator: "\n") == """
                    node     b1, mode balancer, version 0.4.0, up 3h 12m
                    cluster  hokm
                    ready    yes
                    quorum   yes
                    rooms    120
                    players  431 of 600 seats, 440 connections
                    scaler   acts on b1, policy predictive (mode dry-run)
                    """)
        status.nodes[1].machine = "y"
        let lines = StatusScreen(status: try value(status), style: plain).lines
        #expect(lines[4] == "needs    machine x (without it, the cluster loses the quorum)")
    }

    @Test func `the verbose status fits on one screen`() throws {
        var status = Sample.status
        status.seats = 600
        let lines = StatusScreen(status: try value(status), style: plain, detail: .reasons).lines
        #expect(
            lines.joined(separator: "\n") == """
                node     b1, mode balancer, version 0.4.0, up 3h 12m
                cluster  hokm
                ready    yes
                quorum   yes
                view     12, serving s1 s2, voters b1 s1 s2
                rooms    120, 118 with a copy, 2 without, 1 paused
                players  431 of 600 seats (the servers take up to 10000 players), 440 connections
                queue    3 waiting for a table
                scaler   acts on b1, policy predictive (mode not reported yet)
                decided  12s ago, players 431 above 400
                listens  players 0.0.0.0:8080, gossip 0.0.0.0:7946, link 0.0.0.0:7947, admin 127.0.0.1:7801

                NODE  STATUS   STATE     MODES            ZONE  VERSION  ROOMS  PLAYERS  CONNECTIONS  CPU  MEMORY
                b1    alive    ready     balancer+scaler  a     0.4.0        0        0          431  12%  24 MiB
                s1    alive    ready     server           a     0.4.0       80      290            0  40%  31 MiB
                s2    suspect  draining  server           -     0.3.9       40      141            0    -       -

                warning: 2 rooms have no copy
                critical: s2 is suspected (for 12m 3s)
                """)
    }

    @Test func `the status names starting servers and the provisioner's error`()
        throws
    {
        var status = Sample.status
        status.scalerMode = "act"
        status.servers = .init(
            ready: 3, wanted: 4, booting: [.init(name: "auto-7", seconds: 12)],
            lastError: "quota exceeded")
        let lines = StatusScreen(status: try value(status), style: plain).lines
        #expect(lines.contains("servers  3 ready, 4 wanted; starting: auto-7 for 12s"))
        #expect(lines.contains("error    quota exceeded"))
    }

    @Test func `the status screen shows the stored rooms when one was lost`() throws {
        var status = Sample.status
        status.storage = StatusReport.Storage(
            rooms: 120, keepers: ["b1", "s1"], bytes: 1 << 18, writeP99Seconds: 0.00234,
            restoredToday: 40, dealtAnewToday: 3, lostToday: 1)
        #expect(
            StatusScreen(status: try value(status), style: plain).lines[5]
                == "stored   120 rooms on b1 s1, 256 KiB, write p99 2.3 ms; "
                + "today 40 restored, 3 dealt anew, 1 lost")
    }

    @Test func `the status screen shows problems`() throws {
        var status = Sample.status
        (status.ready, status.unreadyReason) = (false, "no quorum")
        status.quorum = false
        status.view = nil
        status.scaler = nil
        status.alarms = []
        let lines = StatusScreen(status: try value(status), style: plain).lines
        #expect(lines.contains("rooms    120, 118 with a copy, 2 without, 1 paused"))
        #expect(lines.contains("queue    3 waiting for a table"))
        #expect(lines[2] == "ready    no: no quorum")
        #expect(
            lines[3] == "quorum   no: nothing is changed until a majority of voters is back")
        #expect(lines.contains("scaler   none"))
        #expect(!lines.contains { $0.hasPrefix("view") })
        #expect(lines.last?.hasPrefix("s2 ") == true)
    }

    @Test func `an unknown field is ignored, and a missing or changed one is named`() throws {
        func read(_ json: JSONValue) throws -> StatusReport {
            try AdminClient.Report(value: json, text: json.description).decoded()
        }
        var json = try JSONValue.parse(Sample.status.encodedJSON)
        json["new"] = [1]
        #expect(try read(json).ownName == "b1")
        json["nodes"] = [["node": 1]]
        let changed = #expect(throws: Failure.self) { try read(json) }
        #expect(changed?.reason.contains("nodes[0].node is invalid") == true)
        json["uptime_seconds"] = JSONValue?.none
        let missing = #expect(throws: Failure.self) { try read(json) }
        #expect(missing?.reason.contains("uptime_seconds is missing") == true)
    }

    @Test func `members line up`() throws {
        #expect(
            MembersCommand.lines(try value(Sample.members), plain).joined(separator: "\n") == """
                NODE  STATUS  STATE  MODES            ZONE  VERSION  GOSSIP         LINK           PLAYERS        ADMIN           ROOMS  CONNECTIONS
                b1 *  alive   ready  balancer+scaler  a     0.4.0    10.0.0.1:7946  10.0.0.1:7947  10.0.0.1:8080  127.0.0.1:7801      0          431
                s2    failed  -      server           -     0.3.9    10.0.0.3:7946  10.0.0.3:7947  -              -                  40            0
                """)
    }

    @Test func `rooms line up, and say how many are not shown`() throws {
        let rooms = try value(Sample.rooms).rooms
        let report = RoomsReport(
            total: 10, here: 6, rooms: [rooms[1]],
            elsewhere: [
                .init(node: "s1", rooms: 1, listed: [rooms[0]]), .init(node: "s3", rooms: 3),
            ])
        #expect(
            RoomsCommand.lines(report, limit: 2, plain).joined(separator: "\n") == """
                ROOM    PHASE           OWNER  COPY  EPOCH  VERSION  PLAYERS  BOTS  SPECTATORS  PAUSED
                0A1B2C  choosing_trump  s1     s2       12      345        3     1           2
                ZZZZZZ  waiting         s2     none      9        1        1     0           0  s1 is out of reach
                and 5 more; --limit shows them
                3 rooms on s3: ask there
                """)
        let empty = RoomsReport(total: 0, here: 0, rooms: [], elsewhere: [])
        #expect(RoomsCommand.lines(empty, limit: 2, plain) == ["no rooms"])
    }

    @Test func `rooms of other servers are counted, and one of them is where placement says`()
        throws
    {
        let others = try value(Sample.rooms).elsewhere
        let report = RoomsReport(total: 1, here: 0, rooms: [], elsewhere: others)
        #expect(RoomsCommand.lines(report, limit: 9, plain) == ["1 room on s3: ask there"])
        let placed = try value(RoomReport(room: "0A1B2C", owner: "s3", successors: ["s1"]))
        let json = try JSONValue.parse(placed.encodedJSON)
        #expect(json["epoch"] == .null && json["phase"] == .null)
        #expect(
            RoomsCommand.table(of: [placed], plain).last
                == "0A1B2C  unknown  s3     s1        -        -        -     -           -")
    }

    @Test func `keys line up`() throws {
        let report = KeysReport(
            keys: [
                .init(id: "01ab23cd", primary: true), .init(id: "99887766", primary: false),
            ], retired: [.init(id: "00000001", expires: "2023-11-14T22:13:20.000Z")])
        #expect(
            KeysCommand.lines(try value(report), plain) == [
                "KEY       USE", "01ab23cd  active", "99887766  accepted",
                "00000001  removed; its seat tokens are valid until 2023-11-14T22:13:20.000Z",
            ])
    }

    @Test func `colour goes around text and changes no column`() throws {
        let colour = TerminalStyle(hasColour: true)
        let lines = MembersCommand.lines(try value(Sample.members), colour)
        #expect(lines[2].contains("\u{1B}[31mfailed\u{1B}[0m  "))
        let bare = lines.map { line in
            line.split(separator: "\u{1B}", omittingEmptySubsequences: false).enumerated()
                .map { $0 == 0 ? $1 : $1.drop { $0 != "m" }.dropFirst() }.joined()
        }
        #expect(bare == MembersCommand.lines(try value(Sample.members), plain))
    }

    @Test func `a name cannot write to the operator's terminal`() throws {
        var members = Sample.members
        members.members[0].zone = "a\u{1B}[2J\u{202E}b\nc"
        let text = MembersCommand.lines(try value(members), TerminalStyle(hasColour: true))
            .joined(separator: "|")
        #expect(text.contains("a\u{FFFD}[2J\u{FFFD}b\u{FFFD}c") && !text.contains("\u{1B}[2J"))
    }

    @Test(arguments: [
        (0, "0s"), (59, "59s"), (60, "1m"), (723, "12m 3s"), (11_525, "3h 12m"),
        (86_400, "1d"), (788_645, "9d 3h"),
    ])
    func `times have two units at most`(seconds: Int, expected: String) {
        #expect(Quantities.time(seconds: seconds) == expected)
    }

    @Test(arguments: [
        (512, "512 B"), (10_239, "10239 B"), (24 << 20, "24 MiB"), (3 << 40, "3072 GiB"),
    ])
    func `sizes are short`(bytes: Int, expected: String) {
        #expect(Quantities.bytes(bytes) == expected)
    }
}

@Suite struct AdminClientTests {
    /// The client blocks, so it has a thread of its own.
    private func ask<Result: Sendable>(
        port: Int, token: String? = nil, host: String = "127.0.0.1",
        _ body: @escaping @Sendable (AdminClient) throws -> Result
    ) async throws -> Result {
        let client = AdminClient(address: HostPort(host: host, port: port), token: token)
        return try await NIOSingletons.posixBlockingThreadPool.runIfActive { try body(client) }
    }

    @Test func `the client returns the port's report`() async throws {
        try await withAdmin { _, port in
            let report = try await ask(port: port) { try $0.send(GetRoom { $0.code = "0A1B2C" }) }
            #expect(report.value["owner"] == "s1")
            #expect(report.text.hasPrefix("{") && report.text.hasSuffix("}"))
            let done = try await ask(port: port) { try $0.send(Drain { $0.names = "s2" }) }
            #expect(done.value["done"] == "drain done")
        }
    }

    @Test func `a refusal is 1 with its reason, no daemon is 69`() async throws {
        let port = try await withAdmin { source, port in
            source.set { $0.refusal = AdminRefusal(.conflict, "s2 is the only server") }
            await #expect(throws: Failure(.failed, "s2 is the only server")) {
                try await ask(port: port) { _ = try $0.send(Drain()) }
            }
            await #expect(throws: Failure(.failed, "there is no room 000000")) {
                try await ask(port: port) { _ = try $0.send(GetRoom { $0.code = "000000" }) }
            }
            return port
        }
        await #expect(
            throws: Failure(.unavailable, "no daemon at 127.0.0.1:\(port): connection refused")
        ) { try await ask(port: port) { _ = try $0.send(GetStatus()) } }
    }

    @Test func `a token is shown, and never sent in the clear over the network`() async throws {
        let folder = try TemporaryFolder()
        let file = folder.write("token", "0123456789abcdef\n")
        try await withAdmin(tokenFile: file) { _, port in
            await #expect(throws: Failure(.failed, "needs the admin port's token")) {
                try await ask(port: port) { _ = try $0.send(GetStatus()) }
            }
            let report = try await ask(port: port, token: "0123456789abcdef") {
                try $0.send(GetStatus())
            }
            #expect(report.value["self"] == "b1")
            await #expect {
                try await ask(port: port, token: "x", host: "192.0.2.1") {
                    _ = try $0.send(GetStatus())
                }
            } throws: { ($0 as? Failure)?.code == .badUsage }
        }
    }

    /// Answers the first bytes with a text, and closes the connection.
    private final class HangUp: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        private let text: String

        init(after text: String) { self.text = text }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            context.channel.writeAndFlush(ByteBuffer(string: text), promise: nil)
            context.close(promise: nil)
        }
    }

    private func failure(withResponse text: String) async throws -> Failure? {
        let server = try await ServerBootstrap(group: NIOSingletons.posixEventLoopGroup)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(HangUp(after: text))
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        defer { server.close(promise: nil) }
        return await #expect(throws: Failure.self) {
            try await ask(port: server.localAddress?.port ?? 0) { _ = try $0.send(GetStatus()) }
        }
    }

    /// TLS closes the connection after a request in the clear.
    @Test func `the error for a TLS port names the cause`() async throws {
        let failure = try await failure(withResponse: "")
        #expect(failure?.code == .unavailable && failure?.reason.contains("speaks TLS") == true)
    }

    @Test(arguments: [
        "", "HTTP/1.1", "SSH-2.0-OpenSSH\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n{}",
        "HTTP/1.1 x OK\r\n\r\n",
    ])
    func `an invalid response is not parsed`(text: String) async throws {
        #expect(try await failure(withResponse: text)?.code == .unavailable)
    }

    @Test func `a key file's first key is the one that is added`() {
        let file = "# generation 3\n\n  abc=  \nsecond=\n"
        #expect(KeysCommand.firstKey(in: Array(file.utf8)) == "abc=")
        #expect(KeysCommand.firstKey(in: Array("# none\n".utf8)) == nil)
    }
}
