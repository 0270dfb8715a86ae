internal import CKernel
internal import Core
internal import Glibc
internal import NIOCore
internal import NIOPosix
internal import Platform

/// A connected Unix socket that carries `HandoverMessage`s with their descriptors.
final class HandoverChannel: Sendable {
    let descriptor: CInt
    /// The other end, as errors name it.
    private let peer: String

    private static let descriptorsMax = Int(HOKMD_DESCRIPTORS_MAX)
    static let socketType = CInt(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)
    /// Far above the longest message, `node`, which has a few bytes for each member and the voter's promises.
    private static let payloadBytesMax = 16 << 20

    init(_ descriptor: CInt, peer: String) {
        self.descriptor = descriptor
        self.peer = peer
    }

    deinit { close(descriptor) }

    /// The process and the user at the other end.
    var credentials: (process: pid_t, user: uid_t)? {
        var process: pid_t = 0
        var user: uid_t = 0
        return hokmd_socket_peer(descriptor, &process, &user) == 0 ? (process, user) : nil
    }

    /// Makes calls at both ends fail, once they have read what was sent.
    func end() { shutdown(descriptor, CInt(SHUT_RDWR)) }

    /// If this throws, the peer does not receive the whole message.
    func send(_ message: HandoverMessage, by deadline: NIODeadline = .distantFuture) async throws {
        try await HandoverThread.run {
            try self.write(message.header, message.descriptors, by: deadline)
            try self.write(message.payload, [], by: deadline)
        }
    }

    /// Sends a short message without waiting, to a peer that may have gone.
    func sendLast(_ message: HandoverMessage) {
        try? write(message.header + message.payload, [], by: .now())
    }

    var isOpen: Bool {
        var state = pollfd(fd: descriptor, events: 0, revents: 0)
        return poll(&state, 1, 0) <= 0
    }

    /// Receives the next message, which must be of one of these kinds.
    @discardableResult
    func receive(_ kinds: HandoverMessage.Kind..., by deadline: NIODeadline = .distantFuture)
        async throws -> HandoverMessage
    {
        let message = try await HandoverThread.run { try self.readMessage(by: deadline) }
        if kinds.contains(message.kind) { return message }
        switch message.kind {
        case .failed: throw Failure(.failed, message.text)
        case .unsupported: throw Failure(.unavailable, message.text)
        default: throw Failure(.failed, "\(peer) sent '\(message.kind)' out of order")
        }
    }

    private func readMessage(by deadline: NIODeadline) throws -> HandoverMessage {
        var descriptors: [CInt] = []
        do {
            let header = try read(HandoverMessage.headerBytes, &descriptors, by: deadline)
            var reader = WireReader(header.span.bytes)
            let code = try reader.byte()
            let count = Int(try reader.fixed(UInt32.self))
            guard let kind = HandoverMessage.Kind(rawValue: code), count <= Self.payloadBytesMax
            else {
                throw Failure(.failed, "\(peer) sent an unknown message")
            }
            var message = HandoverMessage(kind)
            message.payload = try read(count, &descriptors, by: deadline)
            message.descriptors = descriptors
            return message
        } catch {
            for descriptor in descriptors { close(descriptor) }
            throw error
        }
    }

    private func read(_ count: Int, _ descriptors: inout [CInt], by deadline: NIODeadline) throws
        -> [UInt8]
    {
        var bytes = [UInt8](repeating: 0, count: count)
        var arrived = [CInt](repeating: -1, count: Self.descriptorsMax)
        var number = 0
        try transfer(count, when: POLLIN, by: deadline) { done in
            defer { descriptors += arrived[..<number] }
            return bytes.withUnsafeMutableBytes {
                hokmd_receive_descriptors(
                    descriptor, $0.baseAddress?.advanced(by: done), count - done, &arrived, &number)
            }
        }
        return bytes
    }

    private func write(_ bytes: [UInt8], _ descriptors: [CInt], by deadline: NIODeadline) throws {
        try transfer(bytes.count, when: POLLOUT, by: deadline) { done in
            bytes[done...].withUnsafeBytes {
                hokmd_send_descriptors(
                    descriptor, $0.baseAddress, $0.count, descriptors,
                    done == 0 ? descriptors.count : 0)
            }
        }
    }

    /// Repeats a system call, which gets the number of bytes so far, until it has moved `count`.
    private func transfer(
        _ count: Int, when event: CInt, by deadline: NIODeadline, _ call: (Int) -> Int
    ) throws(Failure) {
        var done = 0
        while done < count {
            let moved = call(done)
            let error = SystemError.last
            if moved > 0 {
                done += moved
            } else if moved == 0 || [EPIPE, ECONNRESET].contains(error.number) {
                throw Failure(.failed, "\(peer) has ended")
            } else if [EAGAIN, EINTR].contains(error.number) {
                let left = (deadline - .now()).nanoseconds / 1_000_000
                guard left > 0 else { throw Failure(.failed, "\(peer) did not answer in time") }
                var wanted = pollfd(fd: descriptor, events: Int16(event), revents: 0)
                poll(&wanted, 1, CInt(clamping: left))
            } else {
                throw Failure(.failed, "the connection to \(peer) failed: \(error)")
            }
        }
    }
}

/// The thread for the blocking calls of handovers, which a process makes one at a time.
enum HandoverThread {
    private static let pool = {
        let pool = NIOThreadPool(numberOfThreads: 1)
        pool.start()
        return pool
    }()

    /// Short against a player's move, and long enough to cost no measurable CPU time.
    private static let pauseMilliseconds: CInt = 10

    static func run<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws
        -> Value
    {
        try await pool.runIfActive(body)
    }

    /// Waits between two checks of a condition that spans several event loops.
    static func pause() async {
        _ = try? await run { poll(nil, 0, pauseMilliseconds) }
    }
}
