/// Decides in which order a crowded event loop serves its clients' sockets.
///
/// This is start-time fair queueing (Goyal, Vin and Cheng, SIGCOMM 1996) of CPU time. Each socket
/// has a tag that grows by the time that it takes, and the lowest tag goes first. So a socket that
/// takes less than an equal share precedes all that take more, and none waits forever.
struct FairShare {
    /// Nanoseconds of CPU time.
    typealias Tag = Int64

    /// The tag of a socket that has taken exactly its share. A new socket starts with it, so a
    /// client gains nothing by connecting again.
    private(set) var par: Tag = 0

    /// How much of its unused share a socket can save, in nanoseconds: hundreds of messages.
    static let savingsMax: Tag = 10_000_000

    /// Starts a turn.
    ///
    /// - Parameter lowest: the lowest tag of the sockets that are ready.
    mutating func begin(lowest: Tag) { par = max(par, lowest) }

    /// Returns a socket's tag after it was served.
    ///
    /// - Parameter sockets: at least the number of sockets that share the loop.
    mutating func charge(_ tag: Tag, nanoseconds: Int64, sockets: Int) -> Tag {
        // Without this, a steady stream of new sockets would precede an old one forever.
        defer { par += nanoseconds / Int64(sockets) }
        return max(tag, par - Self.savingsMax) + nanoseconds
    }
}
