package import NIOCore

/// The state of simulated clients at the end of one second.
package struct ClientSample: Equatable, Sendable {
    /// Since the start of the run.
    package var time: TimeAmount
    package var players: Int
    /// Players who have a seat and a connection.
    package var seated: Int
    /// Moves that were acknowledged in this second.
    package var moves: Int
    /// The time from sending a move to receiving its event, in this second.
    package var median: TimeAmount
    package var p99: TimeAmount
    /// Since the start of the run.
    package var refusals: Int
    /// Since the start of the run.
    package var problems: Int
}
