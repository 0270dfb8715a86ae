import Core
import Gossip
import Testing

@testable import Link

/// Tests of the messages between two nodes, as transcripts.
@Suite struct LinkMachineTests {
    private static let start = Instant.origin
    private let a = Hello(cluster: "c", name: "a", instance: 10, view: 3)
    private let b = Hello(cluster: "c", name: "b", instance: 20, view: 4)

    private func at(_ milliseconds: Int) -> Instant {
        Self.start.advanced(by: .milliseconds(milliseconds))
    }

    private func dialler(_ hello: Hello, to node: String = "b") -> LinkMachine {
        LinkMachine(
            role: .dialled(NodeID(name: node)), hello: hello, timing: LinkTiming(),
            limits: LinkLimits())
    }

    private func listener(_ hello: Hello, limits: LinkLimits = LinkLimits()) -> LinkMachine {
        LinkMachine(role: .accepted, hello: hello, timing: LinkTiming(), limits: limits)
    }

    private func bytes(_ hello: Hello) -> [UInt8] {
        var writer = WireWriter()
        hello.encode(into: &writer)
        return writer.bytes
    }

    private func receive(
        _ machine: inout LinkMachine, _ type: FrameType, _ payload: [UInt8] = [], at time: Int
    ) -> LinkMachine.Effect {
        machine.received(type, payload: payload.span.bytes, now: at(time))
    }

    /// A machine whose link came up at time 0.
    private func up(limits: LinkLimits = LinkLimits()) -> LinkMachine {
        var machine = listener(b, limits: limits)
        _ = machine.secured(now: at(0))
        _ = receive(&machine, .hello, bytes(a), at: 0)
        _ = machine.accept(now: at(0))
        return machine
    }

    @Test func `a quiet side pings every 15 seconds, until it is watched again`() {
        var machine = up()
        _ = receive(&machine, .ping, [1], at: 0)
        #expect(machine.setQuiet(true, now: at(0)) == .largePing)
        #expect(machine.pingEarly(now: at(9_000)) == .nothing)
        #expect(machine.pingLarge(now: at(9_000)) == .nothing)
        #expect(machine.deadline == at(15_000))
        #expect(machine.tick(now: at(15_000)) == .largePing)
        #expect(machine.setQuiet(false, now: at(16_000)) == .largePing)
        #expect(machine.deadline == at(16_200))
    }

    @Test(arguments: [([UInt8](), 600), ([0, 0], 600), ([1, 0], 30_000)])
    func `the latest ping sets how long the peer may be silent`(ping: [UInt8], limit: Int) {
        var machine = up()
        _ = receive(&machine, .ping, [1], at: 0)
        _ = receive(&machine, .ping, ping, at: 0)
        let end = stride(from: 200, to: 60_000, by: 200).first {
            machine.tick(now: at($0)) == .end(.silent)
        }
        #expect(end == limit)
    }

    @Test(arguments: [(100, 600), (150, 1_200), (9_000, 2_400)])
    func `a node whose own timers are late lets its peer be silent for longer`(
        lateness: Int, limit: Int
    ) {
        var delay = LocalDelay(LinkTiming())
        delay.record(lateness: .milliseconds(lateness), now: at(0))
        delay.record(lateness: .zero, now: at(4_999))
        var machine = up()
        machine.slack = delay.slack
        let end = stride(from: 200, to: 60_000, by: 200).first {
            machine.tick(now: at($0)) == .end(.silent)
        }
        #expect(end == limit)
        delay.record(lateness: .zero, now: at(5_000))
        #expect(delay.slack == .zero)
    }

    @Test(arguments: [1, 2, 3, 4, 40])
    func `each server and its two neighbours watch each other`(count: Int) {
        let servers = (0..<count).map { NodeID(name: "s\($0)") }
        for own in servers {
            let distant = WatchRing.distant(from: own, among: servers)
            #expect(distant.count == max(0, count - 3))
            #expect(
                distant.allSatisfy { WatchRing.distant(from: $0, among: servers).contains(own) })
        }
    }

    @Test func `the dialling side sends its hello first, and the answer accepts it`() {
        var one = dialler(a)
        var other = listener(b)
        var output = [one.secured(now: at(0)), other.secured(now: at(0))]
        #expect(output == [.sendHello, .nothing])
        output = [receive(&other, .hello, bytes(a), at: 1), other.accept(now: at(1))]
        #expect(output == [.helloReceived(a), .up(a, sendHello: true)])
        #expect(!one.isUp && other.isUp)
        output = [receive(&one, .hello, bytes(b), at: 2), one.accept(now: at(2))]
        #expect(output == [.helloReceived(b), .up(b, sendHello: false)])
        #expect(one.version == ProtocolRange.ours.newest)
        #expect(receive(&one, .firstFree, at: 3) == .deliver)
    }

    @Test func `a frame that takes long to arrive is no silence`() {
        var machine = up()
        for time in stride(from: 100, to: 1_100, by: 100) {
            if time == 500 { machine.receivedBytes(now: at(time)) }
            _ = machine.tick(now: at(time))
            #expect(machine.isUp, "after \(time) ms")
        }
        _ = machine.tick(now: at(1_100))
        #expect(machine.hasEnded)
    }

    @Test func `with incompatible versions both ends report both ranges`() {
        var old = a
        old.protocols = ProtocolRange(1...2)
        var new = b
        new.protocols = ProtocolRange(3...4)
        var one = dialler(old)
        var other = listener(new)
        _ = one.secured(now: at(0))
        _ = other.secured(now: at(0))
        let refusal = LinkEnding.versions(ours: new.protocols, theirs: old.protocols, peer: "a")
        #expect(receive(&other, .hello, bytes(old), at: 1) == .end(refusal, sendHello: true))
        let mirrored = LinkEnding.versions(ours: old.protocols, theirs: new.protocols, peer: "b")
        #expect(receive(&one, .hello, bytes(new), at: 2) == .end(mirrored))
        #expect("\(mirrored)" == "no protocol version in common with b: we speak 1-2, they 3-4")
    }

    @Test func `a peer with the wrong identity is refused`() {
        let cases: [(Hello, LinkEnding)] = [
            (Hello(cluster: "d", name: "b", instance: 1), .cluster("d")),
            (Hello(cluster: "c", name: "a", instance: 1), .sameName),
            (Hello(cluster: "c", name: "x", instance: 1), .wrongNode("x")),
        ]
        for (peer, ending) in cases {
            var machine = dialler(a)
            _ = machine.secured(now: at(0))
            #expect(receive(&machine, .hello, bytes(peer), at: 1) == .end(ending))
            #expect(machine.hasEnded)
        }
    }

    @Test func `any other frame before the hello is refused`() {
        var machine = listener(b)
        _ = machine.secured(now: at(0))
        let effect = receive(&machine, .firstFree, at: 1)
        #expect(effect == .end(.malformed("frame 16 before the hello")))
    }

    @Test func `the hello times out after a second`() {
        var machine = listener(b)
        _ = machine.secured(now: at(0))
        #expect(machine.deadline == at(1_000))
        let effects = [machine.tick(now: at(999)), machine.tick(now: at(1_000))]
        #expect(effects == [.nothing, .end(.noHello)])
    }

    @Test func `a ping is sent after 200 ms without a frame, and needs no answer`() {
        var machine = up()
        #expect(machine.deadline == at(200))
        var effects = [machine.tick(now: at(199)), machine.tick(now: at(200))]
        #expect(effects == [.nothing, .ping])
        #expect(machine.deadline == at(400))
        _ = machine.queued(bytes: 10, now: at(390))
        #expect(machine.deadline == at(590))
        effects = [receive(&machine, .ping, at: 400), receive(&machine, .pong, at: 401)]
        #expect(effects == [.nothing, .nothing])
        // Messages from the peer do not postpone the next ping of this end.
        #expect(machine.deadline == at(590))
    }

    @Test func `idle links synchronise their pings`() {
        var machines = [up(), up()]
        _ = machines[1].queued(bytes: 10, now: at(90))
        let effects = [
            machines[0].tick(now: at(200)), machines[1].tick(now: at(200)),
            machines[1].pingEarly(now: at(200)), machines[0].pingEarly(now: at(200)),
        ]
        #expect(effects == [.ping, .nothing, .ping, .nothing])
        #expect(machines.allSatisfy { $0.deadline == at(400) })
        _ = machines[1].queued(bytes: 10, now: at(310))
        #expect(machines[1].pingEarly(now: at(400)) == .nothing, "it was heard just now")
    }

    @Test func `a link ends after 600 ms of silence`() {
        var machine = up()
        var effects: [LinkMachine.Effect] = []
        for time in [200, 400, 599, 600] { effects.append(machine.tick(now: at(time))) }
        #expect(effects == [.ping, .ping, .nothing, .end(.silent)])
    }

    @Test func `any frame resets the silence timeout`() {
        var machine = up()
        var effects: [LinkMachine.Effect] = []
        for time in stride(from: 200, through: 3_000, by: 200) {
            _ = receive(&machine, time.isMultiple(of: 400) ? .pong : .firstFree, at: time)
            effects.append(machine.tick(now: at(time)))
        }
        #expect(effects.allSatisfy { $0 == .ping })
    }

    @Test func `a stalled event loop gives its peers more time`() {
        var machine = up()
        _ = machine.tick(now: at(200))
        // A pause of ten seconds. Bytes that arrived meanwhile have not been read yet.
        #expect(machine.tick(now: at(10_200)) == .ping)
        #expect(machine.tick(now: at(10_399)) == .nothing)
        #expect(machine.tick(now: at(10_400)) == .end(.silent))
    }

    @Test func `the queue may exceed its limit while the socket makes progress`() {
        var limits = LinkLimits()
        limits.queueBytesMax = 100
        var machine = up(limits: limits)
        #expect(machine.queued(bytes: 1_000, now: at(0)) == .nothing)
        for time in stride(from: 500, through: 2_000, by: 500) {
            machine.written(bytes: 100, frames: 0, now: at(time))
            #expect(machine.queued(bytes: 50, now: at(time + 99)) == .nothing)
        }
        #expect(machine.queued(bytes: 1, now: at(2_599)) == .nothing)
        #expect(machine.queued(bytes: 1, now: at(2_600)) == .end(.overflow))
    }

    @Test func `a queue that is full in bytes or in frames breaks the link`() {
        var limits = LinkLimits()
        limits.queueBytesCeiling = 100
        limits.queueFramesMax = 5
        var machine = up(limits: limits)
        var effects: [LinkMachine.Effect] = []
        for _ in 0..<2 { effects.append(machine.queued(bytes: 50, now: at(1))) }
        machine.written(bytes: 50, frames: 1, now: at(1))
        effects.append(machine.queued(bytes: 50, now: at(2)))
        effects.append(machine.queued(bytes: 1, now: at(2)))
        #expect(effects == [.nothing, .nothing, .nothing, .end(.overflow)])
        machine = up(limits: limits)
        effects = (0..<6).map { _ in machine.queued(bytes: 1, now: at(1)) }
        #expect(effects == Array(repeating: .nothing, count: 5) + [.end(.overflow)])
    }

    @Test func `the peer's close reason is reported, also an unknown one`() {
        for close in CloseReason.allCases {
            var machine = up()
            let effect = receive(&machine, .close, [close.rawValue], at: 1)
            #expect(effect == .end(.closedByPeer(close)))
        }
        for payload in [[200], []] as [[UInt8]] {
            var machine = up()
            #expect(receive(&machine, .close, payload, at: 1) == .end(.closedByPeer(nil)))
        }
    }

    @Test func `after its end a machine does nothing`() {
        var machine = up()
        #expect(machine.refuse(.closed) == .end(.closed))
        let effects = [
            machine.refuse(.lost), receive(&machine, .firstFree, at: 1),
            machine.tick(now: at(9_000)),
            machine.queued(bytes: 1, now: at(1)), machine.secured(now: at(1)),
        ]
        #expect(effects.allSatisfy { $0 == .nothing })
        #expect(machine.deadline == .never)
    }
}

@Suite struct RedialTests {
    @Test func `waits double from 10 ms to a second, each at least half of it`() {
        var random = Randomness(seed: 4)
        var redial = Redial(timing: LinkTiming(), now: .origin)
        var now = Instant.origin
        var waits: [Int64] = []
        for _ in 0..<12 {
            let isBegun = redial.begin(now: now)
            #expect(isBegun)
            redial.ended(now: now, using: &random)
            waits.append(now.duration(to: redial.deadline).nanoseconds / 1_000)
            now = redial.deadline
        }
        for (index, wait) in waits.enumerated() {
            let longest: Int64 = min(1_000_000, 10_000 << Int64(index))
            #expect(wait >= longest / 2 && wait <= longest, "\(waits)")
        }
        #expect(Set(waits.suffix(5)).count == 5, "no jitter: \(waits)")
    }

    @Test func `one attempt at a time`() {
        var redial = Redial(timing: LinkTiming(), now: .origin)
        let begun = [redial.begin(now: .origin), redial.begin(now: .origin)]
        #expect(begun == [true, false])
        #expect(redial.deadline == .never)
    }

    @Test func `only a link that lasted a second resets the back-off`() {
        var random = Randomness(seed: 4)
        var redial = Redial(timing: LinkTiming(), now: .origin)
        for _ in 0..<20 {
            redial.succeeded(now: .origin)
            redial.ended(now: .origin, using: &random)
        }
        #expect(redial.failures == 20)
        redial.succeeded(now: .origin)
        redial.ended(now: .origin.advanced(by: .seconds(1)), using: &random)
        #expect(redial.failures == 1)
    }
}
