internal import CEpoll
internal import Glibc
package import NIOCore
internal import Platform

/// What a descriptor is ready for. The values are the same as in epoll(7) and poll(2).
package struct Readiness: OptionSet, Sendable {
    package let rawValue: UInt32

    package init(rawValue: UInt32) { self.rawValue = rawValue }

    package static let readable = Readiness(rawValue: 0x1)
    package static let writable = Readiness(rawValue: 0x4)
    /// An error, a reset, or the end of the peer's data.
    package static let ended = Readiness(rawValue: 0x8 | 0x10 | 0x2000)
}

/// The owner of a descriptor that an event loop waits for.
package protocol DescriptorOwner: AnyObject {
    func handle(_ readiness: Readiness)
    /// Called when the loop shuts down. The owner must remove its descriptor and close it.
    func close()
}

/// Waits for descriptors with level-triggered epoll and calls their owners. Used on its loop only.
///
/// Clients' sockets get a limited time in each turn, so they cannot delay links, timers and output.
/// epoll reports those that were left out again, and then a `FairShare` orders them. All other descriptors are
/// *urgent*. A second epoll instance has only these.
package final class Poller {
    private struct Entry {
        let owner: any DescriptorOwner
        /// The descriptor in the low half, a serial number in the high one. An event of a closed
        /// descriptor must not reach the next owner of its number.
        let token: UInt64
        /// `nil` if the owner is served in every turn.
        var tag: FairShare.Tag?
        var interest: Readiness
    }

    private let epoll = hokmd_epoll_create()
    private let urgentEpoll = hokmd_epoll_create()
    /// Ends the time for which clients are held. Only `urgentEpoll` has it.
    private let holdTimer = hokmd_timerfd()
    private var holdsClients = false
    private let events = UnsafeMutablePointer<hokmd_epoll_event>.allocate(
        capacity: Int(HOKMD_EPOLL_EVENTS_MAX))
    /// Indexed by descriptor.
    private var entries: [Entry?] = []
    private var serial: UInt32 = 0
    /// The events of this turn whose owners take turns.
    private var waiting: [(tag: FairShare.Tag, event: hokmd_epoll_event)] = []
    private var shares = FairShare()
    /// False serves all sockets in their order, for a loop whose peers are trusted.
    package var isFair = true
    /// Whether the last turn used up its time.
    private var isCrowded = false
    /// Whether the last turn may have left ready descriptors out.
    private(set) var isBehind = false
    /// Reads the clocks by which turns end and sockets are charged.
    var readClock: (CInt) -> Int64 = SystemClock.nanoseconds(of:)

    /// After this time, a turn serves no further client. It is enough for about 200 messages, so
    /// their output still leaves in large batches.
    static let turnNanosecondsMax: Int64 = 2_000_000

    /// No entry has this token, because serial numbers begin at 1.
    private static let holdToken: UInt64 = 0

    init() {
        hokmd_epoll_add(urgentEpoll, holdTimer, Readiness.readable.rawValue, Self.holdToken)
    }

    deinit {
        for descriptor in [epoll, urgentEpoll, holdTimer] { Glibc.close(descriptor) }
        events.deallocate()
    }

    /// Keeps the owner alive until `remove`.
    ///
    /// - Parameter takesTurns: whether the owner may have to wait for a later turn of a busy loop.
    package func add(
        _ descriptor: CInt, for interest: Readiness, owner: any DescriptorOwner,
        takesTurns: Bool = false
    ) throws(IOError) {
        serial &+= 1
        let token = UInt64(serial) << 32 | UInt64(UInt32(bitPattern: descriptor))
        guard hokmd_epoll_add(epoll, descriptor, interest.rawValue, token) == 0 else {
            throw IOError(errnoCode: errno, reason: "epoll_ctl")
        }
        while entries.count <= descriptor { entries.append(nil) }
        entries[Int(descriptor)] = Entry(
            owner: owner, token: token, tag: shares.par, interest: interest)
        if !takesTurns { serveInEveryTurn(descriptor) }
    }

    package func serveInEveryTurn(_ descriptor: CInt) {
        guard let entry = entries[Int(descriptor)],
            hokmd_epoll_add(urgentEpoll, descriptor, entry.interest.rawValue, entry.token) == 0
        else { return }
        entries[Int(descriptor)]?.tag = nil
    }

    func isServedInEveryTurn(_ descriptor: CInt) -> Bool {
        entries[Int(descriptor)].map { $0.tag == nil } ?? false
    }

    func change(_ descriptor: CInt, to interest: Readiness) {
        guard let entry = entries[Int(descriptor)] else { return }
        entries[Int(descriptor)]?.interest = interest
        hokmd_epoll_change(epoll, descriptor, interest.rawValue, entry.token)
        if entry.tag == nil {
            hokmd_epoll_change(urgentEpoll, descriptor, interest.rawValue, entry.token)
        }
    }

    /// Call this before the descriptor is closed: epoll goes on reporting a socket that another
    /// process holds too.
    package func remove(_ descriptor: CInt) {
        guard entries.indices.contains(Int(descriptor)) else { return }
        hokmd_epoll_remove(epoll, descriptor)
        if isServedInEveryTurn(descriptor) { hokmd_epoll_remove(urgentEpoll, descriptor) }
        // The owner may be released only when the table is no longer being changed.
        withExtendedLifetime(entries[Int(descriptor)]) { entries[Int(descriptor)] = nil }
    }

    /// Serves only the urgent descriptors until then.
    func holdClients(until end: NIODeadline) {
        holdsClients = hokmd_timerfd_set(holdTimer, end.uptimeNanoseconds) == 0
    }

    /// Calls the owners of the descriptors that are ready.
    ///
    /// - Returns: whether a client's socket was among them.
    func poll(waits: Bool) -> Bool {
        guard !holdsClients else {
            serveUrgent(waits: waits)
            return false
        }
        var hasClient = false
        let count = hokmd_epoll_wait(epoll, events, waits ? -1 : 0)
        for event in UnsafeBufferPointer(start: events, count: max(0, Int(count))) {
            guard let entry = entry(for: event) else { continue }
            if entry.tag != nil { hasClient = true }
            if count > 1, isFair, let tag = entry.tag {
                waiting.append((tag, event))
            } else {
                entry.owner.handle(Readiness(rawValue: event.events))
            }
        }
        // epoll reports ready descriptors in rotation. Behind thousands of clients, a link or a timer
        // would wait for many turns.
        if count == HOKMD_EPOLL_EVENTS_MAX { serveUrgent(waits: false) }
        isCrowded = !waiting.isEmpty && serveWaiting()
        isBehind = isCrowded || count == HOKMD_EPOLL_EVENTS_MAX
        return hasClient
    }

    private func serveUrgent(waits: Bool) {
        let count = hokmd_epoll_wait(urgentEpoll, events, waits ? -1 : 0)
        for event in UnsafeBufferPointer(start: events, count: max(0, Int(count))) {
            if event.token == Self.holdToken {
                holdsClients = false
            } else {
                entry(for: event)?.owner.handle(Readiness(rawValue: event.events))
            }
        }
    }

    /// - Returns: whether the time of the turn was used up.
    private func serveWaiting() -> Bool {
        defer { waiting.removeAll(keepingCapacity: true) }
        if isCrowded {
            shares.begin(lowest: waiting.reduce(.max) { min($0, $1.tag) })
            waiting.sort { [shares] in shares.rank(of: $0.tag) < shares.rank(of: $1.tag) }
        }
        // A socket must not be charged for the time of other processes. But the thread's clock
        // needs a system call, so only a crowded loop reads it and charges the sockets.
        let clock = isCrowded ? CLOCK_THREAD_CPUTIME_ID : CLOCK_MONOTONIC
        let start = readClock(clock)
        var now = start
        for (tag, event) in waiting {
            entry(for: event)?.owner.handle(Readiness(rawValue: event.events))
            let before = exchange(&now, with: readClock(clock))
            if isCrowded {
                let tag = shares.charge(tag, nanoseconds: now - before, sockets: entries.count)
                if entry(for: event)?.tag != nil { entries[event.descriptor]?.tag = tag }
            }
            if now - start >= Self.turnNanosecondsMax { return true }
        }
        return false
    }

    private func entry(for event: hokmd_epoll_event) -> Entry? {
        guard let entry = entries[event.descriptor], entry.token == event.token else { return nil }
        return entry
    }

    func closeAll() {
        for entry in entries { entry?.owner.close() }
    }
}

extension hokmd_epoll_event {
    fileprivate var descriptor: Int { Int(UInt32(truncatingIfNeeded: token)) }
}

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

    /// Sockets whose tags differ by less are served in the order of their messages. Otherwise the
    /// cost of connecting would put a player behind all others for the next twenty moves.
    private static let tolerance: Tag = 1_000_000

    /// The lowest rank goes first.
    func rank(of tag: Tag) -> Int64 { (tag - par) / Self.tolerance }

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
