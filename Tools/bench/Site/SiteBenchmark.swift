import ArgumentParser
import JSON
import Load
import Mocks
import NIOCore
import Platform

/// Measures what a game site waits for. The site and the players share the machine with the nodes.
struct SiteBenchmark: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "site", abstract: "Measures orders and the delivery of results.")

    enum Scenario: String, CaseIterable, ExpressibleByArgument {
        case orders, latency, backlog, user
    }

    @Argument(help: "What to measure, each in a new cluster.")
    var scenarios: [Scenario] = Scenario.allCases

    @Option(help: "The hokmd program.")
    var binary: String = "artifacts/hokmd"

    @Option(help: "The number of nodes, each in mode `all` with a disk.", transform: positiveCount)
    var nodes: Int = 1

    @Option(help: "The number of orders of `orders`.", transform: positiveCount)
    var orders: Int = 10_000

    @Option(help: "The number of matches of `latency`.", transform: positiveCount)
    var matches: Int = 1_000

    @Option(
        help: "The number of undelivered results of `backlog` and `user`.",
        transform: positiveCount)
    var results: Int = 100_000

    private static let tables = 50
    private static let width = SiteOffice.connectionsMax

    func run() async throws {
        for scenario in scenarios {
            let office = try SiteOffice(endpoint: await MockSite())
            // Each order holds four seats.
            let capacity = ["--capacity", "1000000"]
            let fleet = try await Fleet(binary: binary, flags: office.flags + capacity)
            do {
                try await fleet.start(all: nodes)
                try await office.use(fleet.running)
                // The first order waits until the cluster can store it.
                try await office.order("first")
                switch scenario {
                case .orders: try await measureOrders(office)
                case .latency: try await measureLatency(office, fleet)
                case .backlog: try await measureBacklog(office, fleet)
                case .user: try await measureUser(office)
                }
            } catch {
                printLine(fleet.tail(30))
                try await fleet.end()
                throw error
            }
            try await fleet.end()
        }
    }

    private func measureOrders(_ office: SiteOffice) async throws {
        let start = NIODeadline.now()
        let times = try await concurrently(0..<orders, width: Self.width) { number in
            let sent = NIODeadline.now()
            try await office.order("m\(number)")
            return NIODeadline.now() - sent
        }
        printLine(
            "orders: \(Self.rate(orders, since: start)) a second, \(Self.width) at a time;",
            "each took \(Self.text(times.values))")
    }

    private func measureLatency(_ office: SiteOffice, _ fleet: Fleet) async throws {
        var options = SimulatedClients.Options()
        options.think = .milliseconds(20)...(.milliseconds(50))
        let players = try await SimulatedClients(options)
        try await players.setEndpoints(of: fleet.balancers)
        let start = NIODeadline.now()
        let lastMoves = try await concurrently(0..<matches, width: Self.tables) {
            try await office.play("\($0)", on: players).lastMove
        }
        let rate = Self.rate(matches, since: start)
        let problems = try await players.abort().problems
        guard problems.isEmpty else { throw ConditionNotMet(what: "no problem: \(problems)") }
        try await Self.waitForResults(matches, at: office.endpoint)
        let times = try office.endpoint.posts.compactMap { post in
            try JSONValue.parse(post.body)["data"]?["id"]?.string.flatMap { Int($0) }
                .flatMap { lastMoves[$0] }.map { post.arrived - $0 }
        }
        printLine(
            "latency: from sending the last card to the site \(Self.text(times));",
            "\(times.count) results, \(rate) a second")
    }

    /// Makes results without players.
    private func cancel(_ numbers: Range<Int>, at office: SiteOffice) async throws {
        _ = try await concurrently(numbers, width: Self.width) {
            try await office.order("m\($0)")
            try await office.ask("DELETE", "/v1/matches/m\($0)")
        }
    }

    /// Lists the matches of a user who has 100, spread over all results.
    private func measureUser(_ office: SiteOffice) async throws {
        try await office.endpoint.goDown()
        let step = max(1, results / 100)
        let order: JSONValue = ["seats": [["user": "regular"], ["bot": "easy"]]]
        for start in stride(from: 0, to: results, by: step) {
            try await cancel(start..<min(results, start + step), at: office)
            try await office.ask("PUT", "/v1/matches/r\(start)", order.bytes)
            try await office.ask("DELETE", "/v1/matches/r\(start)")
        }
        var times = [TimeAmount]()
        var count = 0
        for _ in 0..<200 {
            let sent = NIODeadline.now()
            count =
                try await office.ask("GET", "/v1/matches?user=regular")["matches"]?.array?.count
                ?? 0
            times.append(.now() - sent)
        }
        printLine(
            "user: \(count) matches among \(results) results; a list took \(Self.text(times))")
    }

    private func measureBacklog(_ office: SiteOffice, _ fleet: Fleet) async throws {
        // Delivered results come first, so that the buffers for such a load exist already.
        let delivered = min(results, 1_000)
        try await cancel(0..<delivered, at: office)
        try await Self.waitForResults(delivered, at: office.endpoint)
        let before = try fleet.running.map(Self.residentMegabytes)
        try await office.endpoint.goDown()
        try await cancel(delivered..<delivered + results, at: office)
        for (node, before) in zip(fleet.running, before) {
            let after = try Self.residentMegabytes(of: node)
            printLine(
                "backlog: \(node.name) has \(twoDecimals(after)) MB with \(results) undelivered",
                "results, and had \(twoDecimals(before)) MB before")
        }
        try await office.endpoint.comeUp()
        let start = NIODeadline.now()
        try await Self.waitForResults(delivered + results, at: office.endpoint)
        printLine("backlog: all delivered, \(Self.rate(results, since: start)) a second")
    }

    private static func waitForResults(_ count: Int, at site: MockSite) async throws {
        try await until("\(count) results", within: .minutes(10)) {
            site.posts.count >= count && Set(site.posts.map(\.id)).count == count
        }
    }

    private static func residentMegabytes(of node: Node) throws -> Double {
        let status = try File.read("/proc/\(node.child.pid)/status", bytesMax: 1 << 16)
        let words = String(decoding: status, as: UTF8.self).split(whereSeparator: \.isWhitespace)
        let kibibytes = words.drop { $0 != "VmRSS:" }.dropFirst().first.flatMap { Double($0) }
        guard let kibibytes else { throw ConditionNotMet(what: "the memory of \(node.name)") }
        return kibibytes * 1_024 / 1e6
    }

    private static func rate(_ count: Int, since start: NIODeadline) -> Int {
        Int(Double(count) * 1e9 / Double((NIODeadline.now() - start).nanoseconds))
    }

    private static func text(_ times: some Sequence<TimeAmount>) -> String {
        var latency = Latency()
        for time in times { latency.record(time) }
        return [("p50", 50.0), ("p99", 99), ("max", 100)].map { name, percent in
            "\(name)=\(twoDecimals(Double(latency.percentile(percent).nanoseconds) / 1e6)) ms"
        }.joined(separator: " ")
    }
}
