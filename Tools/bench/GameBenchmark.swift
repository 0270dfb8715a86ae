import ArgumentParser
import Core
import Game
import Platform

/// Plays random legal matches, so that only the rules are measured.
private struct MatchDriver {
    var generator = SplitMix64(seed: 1)

    mutating func table() -> Table {
        let bytes = (0..<Seed.byteCount).map { _ in UInt8.random(in: 0...255, using: &generator) }
        guard let secret = Seed(bytes: bytes) else { preconditionFailure("32 bytes are a seed") }
        var table = Table(
            identity: TableIdentity(
                room: .random(using: &generator), options: TableOptions(), secret: secret))
        for seat in Seat.all { act(.sit(name: "player"), seat, &table) }
        act(.start, Seat.all[0], &table)
        return table
    }

    func act(_ action: Action, _ seat: Seat, _ table: inout Table) {
        do { try table.apply(action, by: seat, at: 0) } catch { preconditionFailure("\(error)") }
    }

    func move(in table: Table) -> (Action, Seat)? {
        guard let turn = table.turn, let hand = table.position.hand else { return nil }
        switch turn.kind {
        case .trump: return (.trump(.hearts), turn.seat)
        case .play: return hand.legalPlays(of: turn.seat).lowest.map { (.play($0), turn.seat) }
        case .discard, .draw: preconditionFailure("the benchmark plays without house rules")
        }
    }
}

/// Measures how many actions, snapshots and restores one core does in a second, and the size of a
/// snapshot.
struct GameBenchmark: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "game", abstract: "Measures the rules and the snapshots of a table.")

    @Option(help: "The number of matches.", transform: positiveCount)
    var matches: Int = 3_000

    private func seconds(_ body: () -> Void) -> Double {
        let start = SystemClock.threadTime
        body()
        return (SystemClock.threadTime - start) / .seconds(1)
    }

    private func report(_ name: String, _ count: Int, _ time: Double) {
        let perSecond = Int(Double(count) / time)
        let nanoseconds = Int(time / Double(count) * 1e9)
        print("\(name): \(perSecond) a second, \(nanoseconds) ns each")
    }

    func run() {
        var driver = MatchDriver()
        let tables = (0..<matches).map { _ in driver.table() }
        var actions = 0
        var last: [Table] = []
        let playing = seconds {
            for var table in tables {
                while let (action, seat) = driver.move(in: table) {
                    driver.act(action, seat, &table)
                    actions += 1
                    if actions % 997 == 1 { last.append(table) }
                }
            }
        }
        report("Table.apply", actions, playing)
        var snapshots: [[UInt8]] = []
        report("snapshot", last.count, seconds { snapshots = last.map { $0.snapshot(at: 0) } })
        let sizes = snapshots.map(\.count).sorted()
        print("snapshot bytes: median \(sizes[sizes.count / 2]), largest \(sizes[sizes.count - 1])")
        report(
            "restore", snapshots.count,
            seconds { for bytes in snapshots { _ = try? Table(snapshot: bytes, at: 0) } })
    }
}
