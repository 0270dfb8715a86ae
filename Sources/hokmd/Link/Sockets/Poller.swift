internal import CEpoll
internal import Glibc
package import NIOCore

/// What a descriptor is ready for. The values are those of epoll(7).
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
package final class Poller {
    private struct Entry {
        let owner: any DescriptorOwner
        /// The descriptor in the low half, a serial number in the high one. An event of a closed
        /// descriptor must not reach the next owner of its number.
        let token: UInt64
    }

    private let epoll = hokmd_epoll_create()
    private let events = UnsafeMutablePointer<hokmd_epoll_event>.allocate(
        capacity: Int(HOKMD_EPOLL_EVENTS_MAX))
    /// Indexed by descriptor.
    private var entries: [Entry?] = []
    private var serial: UInt32 = 0

    deinit {
        Glibc.close(epoll)
        events.deallocate()
    }

    /// Keeps the owner alive until `remove`.
    package func add(
        _ descriptor: CInt, for interest: Readiness, owner: any DescriptorOwner
    ) throws(IOError) {
        serial &+= 1
        let token = UInt64(serial) << 32 | UInt64(UInt32(bitPattern: descriptor))
        guard hokmd_epoll_add(epoll, descriptor, interest.rawValue, token) == 0 else {
            throw IOError(errnoCode: errno, reason: "epoll_ctl")
        }
        while entries.count <= descriptor { entries.append(nil) }
        entries[Int(descriptor)] = Entry(owner: owner, token: token)
    }

    func change(_ descriptor: CInt, to interest: Readiness) {
        guard let entry = entries[Int(descriptor)] else { return }
        hokmd_epoll_change(epoll, descriptor, interest.rawValue, entry.token)
    }

    /// Call this before the descriptor is closed: epoll goes on reporting a socket that another
    /// process holds too.
    package func remove(_ descriptor: CInt) {
        guard entries.indices.contains(Int(descriptor)) else { return }
        hokmd_epoll_remove(epoll, descriptor)
        // The owner may be released only when the table is no longer being changed.
        withExtendedLifetime(entries[Int(descriptor)]) { entries[Int(descriptor)] = nil }
    }

    /// Calls the owners of the descriptors that are ready.
    func poll(waits: Bool) {
        let count = hokmd_epoll_wait(epoll, events, waits ? -1 : 0)
        for event in UnsafeBufferPointer(start: events, count: max(0, Int(count))) {
            let descriptor = Int(UInt32(truncatingIfNeeded: event.token))
            guard let entry = entries[descriptor], entry.token == event.token else { continue }
            entry.owner.handle(Readiness(rawValue: event.events))
        }
    }

    func closeAll() {
        for entry in entries { entry?.owner.close() }
    }
}
