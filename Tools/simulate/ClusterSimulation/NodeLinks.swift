internal import Core
internal import Gossip
internal import Link
internal import Simulation

/// The simulator's identifier of a connection. The product's `Link` module has a type of the same
/// name.

/// Simulates the connections of one node, as the product's `LinkHub` keeps them. The node connects
/// to every present server and reconnects after a loss. It also accepts connections from other
/// nodes. The first frame (hello) names the purpose for which the connecting node opened it.
final class NodeLinks {
    /// An established connection.
    struct Way: Equatable {
        let id: WorldLinkID
        let node: NodeID
        let isOurs: Bool
        let purpose: LinkPurpose
        /// The instance number of the peer.
        let instance: UInt64

        var number: Int { id.number }
    }

    enum News: Equatable {
        case up(Way, view: UInt64)
        case down(Way)
        /// A frame. Its first byte is its type.
        case frame(Way, FrameType, [UInt8])
    }

    private struct Errand: Hashable, Comparable {
        let node: NodeID
        let purpose: LinkPurpose

        func _rawHashValue(seed: Int) -> Int {
            (node.rawValue ^ UInt64(purpose.rawValue)).plainHash(seed: seed)
        }

        static func < (one: Errand, other: Errand) -> Bool {
            (one.node, one.purpose.rawValue) < (other.node, other.purpose.rawValue)
        }
    }

    private final class Dial {
        var redial: Redial
        var link: WorldLinkID?
        /// When to give up the current attempt if the connection is not established by then.
        var until = Instant.never

        init(_ redial: Redial) { self.redial = redial }
    }

    private enum Stage {
        /// Opened by this node, which has sent its hello.
        case greeting(Errand)
        /// Accepted from another node, whose hello has not arrived.
        case accepted
        case up(Way)
    }

    private let own: NodeID
    private var instance: UInt64
    private let purposes: [LinkPurpose]
    private let timing = LinkTiming()
    private var dials: [Errand: Dial] = [:]
    /// The earliest deadline in `dials`; nil if it has to be computed again.
    private var dueAt: Instant?
    /// Unanswered attempts to connect to each node, in the order in which they were made.
    private var opening: [NodeID: [LinkPurpose]] = [:]
    private var links: [WorldLinkID: (node: NodeID, stage: Stage)] = [:]
    private(set) var effects: [ActorEffect] = []
    private(set) var news: [News] = []
    /// The newest view of this node, which each hello contains.
    var view: UInt64 = 0

    init(own: NodeID, instance: UInt64, purposes: [LinkPurpose]) {
        self.own = own
        self.instance = instance
        self.purposes = purposes
    }

    func takeEffects() -> [ActorEffect] {
        defer { effects = [] }
        return effects
    }

    func takeNews() -> [News] {
        defer { news = [] }
        return news
    }

    var nextDeadline: Instant {
        if let dueAt { return dueAt }
        var next = Instant.never
        for dial in dials.values { next = min(next, dial.redial.deadline, dial.until) }
        dueAt = next
        return next
    }

    /// Continues with a newer instance number, and reconnects everything.
    func begin(_ instance: UInt64, now: Instant, using generator: inout Randomness) {
        self.instance = instance
        for link in links.keys.sorted(by: { $0.number < $1.number }) {
            closeMisbehavingLink(link, now: now, using: &generator)
        }
    }

    /// Connects to a member if it is a present server, and disconnects otherwise.
    func note(_ member: Gossip.Member, now: Instant) {
        guard member.id != own else { return }
        dueAt = nil
        let isThere = member.status.isPresent && member.metadata.modes.contains(.server)
        for purpose in purposes {
            let errand = Errand(node: member.id, purpose: purpose)
            if isThere, dials[errand] == nil {
                dials[errand] = Dial(Redial(timing: timing, now: now))
            } else if !isThere, let dial = dials.removeValue(forKey: errand) {
                if let link = dial.link { close(link) }
            }
        }
    }

    func wake(now: Instant, using generator: inout Randomness) {
        guard nextDeadline <= now else { return }
        dueAt = nil
        for errand in dials.keys.sorted() {
            guard let dial = dials[errand] else { continue }
            if dial.until <= now {
                // The attempt was neither refused nor answered.
                opening[errand.node]?.removeAll { $0 == errand.purpose }
                if let link = dial.link { close(link) }
                dial.link = nil
                dial.until = .never
                dial.redial.ended(now: now, using: &generator)
            } else if dial.redial.begin(now: now) {
                dial.until = now.advanced(by: timing.connectMax + timing.handshakeMax)
                opening[errand.node, default: []].append(errand.purpose)
                effects.append(.open(errand.node))
            }
        }
    }

    func opened(_ link: WorldLinkID, with node: NodeID, isOurs: Bool, now: Instant) {
        guard isOurs else {
            links[link] = (node, .accepted)
            return
        }
        guard let purpose = opening[node]?.first else { return effects.append(.close(link)) }
        opening[node]?.removeFirst()
        let errand = Errand(node: node, purpose: purpose)
        guard let dial = dials[errand], dial.link == nil else {
            return effects.append(.close(link))
        }
        dueAt = nil
        dials[errand]?.link = link
        dials[errand]?.until = now.advanced(by: timing.helloMax)
        links[link] = (node, .greeting(errand))
        sayHello(purpose, on: link)
    }

    func openFailed(_ node: NodeID, now: Instant, using generator: inout Randomness) {
        guard let purpose = opening[node]?.first else { return }
        opening[node]?.removeFirst()
        end(Errand(node: node, purpose: purpose), nil, now: now, using: &generator)
    }

    func closed(_ link: WorldLinkID, now: Instant, using generator: inout Randomness) {
        guard let entry = links.removeValue(forKey: link) else { return }
        switch entry.stage {
        case .greeting(let errand): end(errand, link, now: now, using: &generator)
        case .accepted: break
        case .up(let way):
            news.append(.down(way))
            guard way.isOurs else { return }
            end(Errand(node: way.node, purpose: way.purpose), link, now: now, using: &generator)
        }
    }

    /// Handles the end of an attempt or of a connection that this node opened. Events of attempts
    /// that were given up earlier are ignored.
    private func end(
        _ errand: Errand, _ link: WorldLinkID?, now: Instant, using generator: inout Randomness
    ) {
        guard dials[errand]?.link == link else { return }
        dueAt = nil
        dials[errand]?.link = nil
        dials[errand]?.until = .never
        dials[errand]?.redial.ended(now: now, using: &generator)
    }

    // MARK: Frames

    func received(
        _ bytes: [UInt8], on link: WorldLinkID, now: Instant, using generator: inout Randomness
    ) {
        guard let type = bytes.first, let entry = links[link] else { return }
        switch entry.stage {
        case .up(let way):
            news.append(.frame(way, FrameType(rawValue: type), bytes))
        case .greeting(let errand):
            guard let hello = SimulatedHello(bytes) else { return }
            guard isWelcome(hello, from: errand.node, now: now, using: &generator) else {
                return closeMisbehavingLink(link, now: now, using: &generator)
            }
            dueAt = nil
            dials[errand]?.redial.succeeded(now: now)
            dials[errand]?.until = .never
            rise(
                Way(
                    id: link, node: errand.node, isOurs: true, purpose: errand.purpose,
                    instance: hello.instance), hello)
        case .accepted:
            guard let hello = SimulatedHello(bytes) else { return }
            guard
                isWelcome(
                    hello, from: entry.node, replacing: hello.purpose, now: now, using: &generator)
            else { return close(link) }
            sayHello(.node, on: link)
            rise(
                Way(
                    id: link, node: entry.node, isOurs: false, purpose: hello.purpose,
                    instance: hello.instance), hello)
        }
    }

    /// Decides whether to accept a hello, as `LinkHub.objection` does. The connections of an older
    /// instance of the peer are closed. So is an earlier connection that the peer opened for the
    /// same purpose.
    private func isWelcome(
        _ hello: SimulatedHello, from node: NodeID, replacing purpose: LinkPurpose? = nil,
        now: Instant, using generator: inout Randomness
    ) -> Bool {
        let others = ways.filter { $0.node == node }
        guard others.allSatisfy({ $0.instance <= hello.instance }) else { return false }
        for other in others {
            let isSame = !other.isOurs && other.purpose == purpose
            guard other.instance < hello.instance || isSame else { continue }
            closeMisbehavingLink(other.id, now: now, using: &generator)
        }
        return true
    }

    private func rise(_ way: Way, _ hello: SimulatedHello) {
        links[way.id] = (way.node, .up(way))
        news.append(.up(way, view: hello.view))
    }

    private func sayHello(_ purpose: LinkPurpose, on link: WorldLinkID) {
        let hello = SimulatedHello(purpose: purpose, instance: instance, view: view)
        effects.append(.send(link, hello.bytes))
    }

    func send(_ type: FrameType, _ payload: [UInt8], on link: WorldLinkID) {
        guard case .up = links[link]?.stage else { return }
        var frame: [UInt8] = []
        frame.reserveCapacity(1 + payload.count)
        frame.append(type.rawValue)
        frame.append(contentsOf: payload)
        effects.append(.send(link, frame))
    }

    /// The established connection that this node opened to another one for a purpose.
    func way(to node: NodeID, _ purpose: LinkPurpose) -> WorldLinkID? {
        guard let link = dials[Errand(node: node, purpose: purpose)]?.link,
            case .up = links[link]?.stage
        else { return nil }
        return link
    }

    /// All established connections, in the order in which they were opened.
    var ways: [Way] {
        links.keys.sorted { $0.number < $1.number }.compactMap { id in
            if case .up(let way) = links[id]?.stage { way } else { nil }
        }
    }

    /// The state of the connections that this node opened, for the trace.
    var summary: [String] {
        dials.sorted { $0.key < $1.key }.map { errand, dial in
            let isUp = way(to: errand.node, errand.purpose) != nil
            return "\(errand.node).\(errand.purpose.rawValue) "
                + (isUp ? "up" : "\(dial.redial.state) \(dial.until.nanoseconds)")
        }
    }

    /// Closes a connection on purpose. It is not reopened.
    func close(_ link: WorldLinkID) {
        guard let entry = links.removeValue(forKey: link) else { return }
        effects.append(.close(link))
        if case .up(let way) = entry.stage { news.append(.down(way)) }
    }

    /// Closes a connection after an error. It is opened again.
    func closeMisbehavingLink(
        _ link: WorldLinkID, now: Instant, using generator: inout Randomness
    ) {
        effects.append(.close(link))
        closed(link, now: now, using: &generator)
    }
}

/// The first frame on a connection.
private struct SimulatedHello {
    var purpose: LinkPurpose
    var instance: UInt64
    var view: UInt64

    init(purpose: LinkPurpose, instance: UInt64, view: UInt64) {
        self.purpose = purpose
        self.instance = instance
        self.view = view
    }

    init?(_ frame: [UInt8]) {
        var reader = WireReader(frame.span.bytes)
        do throws(WireError) {
            guard try reader.byte() == 0 else { return nil }
            purpose = LinkPurpose(rawValue: try reader.byte())
            instance = try reader.varint()
            view = try reader.varint()
        } catch { return nil }
    }

    var bytes: [UInt8] {
        var writer = WireWriter(reserving: 24)
        writer.byte(0)
        writer.byte(purpose.rawValue)
        writer.varint(instance)
        writer.varint(view)
        return writer.bytes
    }
}
