internal import Core
internal import Gossip
internal import Platform

/// The clocks that `RoomsLoop` passes to its state machine.
struct Clock {
    let timeScale: TimeScale

    var now: Instant { timeScale.millisecondNow }

    /// Gives the server the time of day, which the time scale of tests does not change.
    func setTimeOfDay(in server: inout RoomServer) {
        // `NodeClock` takes a lock, which the path of a player's message must avoid.
        guard SystemClock.seconds != server.manager.turn.tokens.wallClock else { return }
        let time = NodeClock.now
        server.setWallClock(UInt64(clamping: time.system))
        server.setClockLead(time.system - time.steady)
    }

}
