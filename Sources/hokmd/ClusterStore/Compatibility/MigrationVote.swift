package import Core
public import Game
internal import Gossip
internal import Link

/// How far a server is with the migration of the present view (docs/decisions/migration.md).
public enum MigrationStep: UInt8, Comparable, Sendable {
    case preparing
    /// The server runs all stored rooms that it owns, and few results are left to copy.
    case ready
    /// Its rooms are paused, and both sides have them.
    case roomsCopied
    /// Its part is done. It promises to keep its rooms paused until the next view.
    case done

    /// A pause that takes longer is called off. Copying 15,000 rooms takes about 70 commits.
    public static let pauseMax: Milliseconds = 5_000

    public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

/// The primary's part in a migration: it coordinates a two-phase commit, and the next view records
/// the decision.
struct MigrationVote {
    var steps: [ServerInstance: MigrationStep] = [:]
    private var announced = MigrationStep.preparing
    private var pauseEnd = Milliseconds.max

    /// Sends the servers the step that all have reached.
    ///
    /// - Returns: whether the migration is complete or called off; nil if it is neither.
    mutating func advance(in view: View, _ turn: inout StoreTurn) -> Bool? {
        let reached = view.servers.map { steps[$0.serverInstance] ?? .preparing }.min()
        if let reached, reached > announced {
            (announced, pauseEnd) = (reached, min(pauseEnd, turn.now + MigrationStep.pauseMax))
            for server in turn.links.servers {
                turn.links.send(.migration(reached), on: server.link)
            }
        }
        guard announced != .done else { return true }
        // A server that stops never finishes its part. Those that have finished must leave their pause, to
        // store their rooms exactly.
        let isFutile = announced >= .ready && view.servers.contains { turn.roster.isLeaving($0.id) }
        return isFutile || pauseEnd <= turn.now ? false : nil
    }
}

extension MigrationStep: WireValue {
    package func write(to writer: inout WireWriter) { writer.byte(rawValue) }

    @_lifetime(reader: copy reader)
    package init(from reader: inout WireReader) throws(WireError) {
        guard let step = Self(rawValue: try reader.byte()) else { throw .badValue }
        self = step
    }
}
