internal import Core
internal import Gossip

/// An event on a connection between two nodes.
enum LinkStep {
    /// A connection attempt reaches its target.
    case arrive(opener: LinkEnd, target: Int)
    /// The opener is informed that it is connected.
    case established(WorldLinkID)
    case openFailed(LinkEnd, target: Int, isRefused: Bool)
    case frame(WorldLinkID, side: Int, [UInt8])
    case closed(WorldLinkID, side: Int)
    /// Tries again to send bytes that an interruption of the network held back.
    case retry(WorldLinkID, side: Int)

    var mark: UInt64 {
        switch self {
        case .arrive(let opener, let target): UInt64(1_000 + opener.node * 64 + target)
        case .established(let link): UInt64(2_000_000 + link.number)
        case .openFailed(let opener, _, _): UInt64(3_000_000 + opener.node)
        case .frame(let link, let side, let bytes):
            // The size of a compressed record depends on its memory address, so it must not be part
            // of the trace.
            UInt64(bytes.first ?? 0) << 32 ^ UInt64(4_000_000 + link.number * 2 + side)
        case .closed(let link, let side): UInt64(5_000_000 + link.number * 2 + side)
        case .retry(let link, let side): UInt64(6_000_000 + link.number * 2 + side)
        }
    }
}

/// One end of a link: a node, the number of its start, and the actor on it.
struct LinkEnd: Equatable, Sendable {
    var node: Int
    var startNumber: Int
    var actor: Int
}

/// The state of all links. They behave like TCP connections, which keep the order of frames, stall
/// and break.
struct Links {
    /// A class, because changing a value inside a dictionary takes three allocations.
    final class Link {
        /// The opener is side 0.
        let ends: InlineArray<2, LinkEnd>
        var isOpen: InlineArray<2, Bool> = [true, true]
        /// When the last frame sent *to* this side arrives. Later frames must not overtake it.
        var lastArrival: InlineArray<2, Instant> = [.origin, .origin]
        /// The frames that this side has sent and the network does not transmit yet.
        var stalled: InlineArray<2, [[UInt8]]> = [[], []]
        var stalledSince: InlineArray<2, Instant> = [.never, .never]

        init(_ opener: LinkEnd, _ other: LinkEnd) { ends = [opener, other] }

        /// The side that a node is on; nil if it is on neither.
        func side(of node: Int) -> Int? {
            ends[0].node == node ? 0 : ends[1].node == node ? 1 : nil
        }
    }

    static let retry: Duration = .milliseconds(200)

    private(set) var all: [WorldLinkID: Link] = [:]
    private var count = 0

    /// In the order in which they were opened.
    var ids: [WorldLinkID] { all.keys.sorted { $0.number < $1.number } }

    mutating func open(from opener: LinkEnd, to other: LinkEnd) -> WorldLinkID {
        count += 1
        let id = WorldLinkID(number: count)
        all[id] = Link(opener, other)
        return id
    }

    subscript(id: WorldLinkID) -> Link? { all[id] }

    /// Returns the link and the node's side of it, if the link is open to this start of the node.
    func open(_ id: WorldLinkID, for end: LinkEnd) -> (link: Link, side: Int)? {
        guard let link = all[id], let side = link.side(of: end.node),
            link.ends[side].startNumber == end.startNumber, link.isOpen[side]
        else { return nil }
        return (link, side)
    }

    func ids(of node: Int) -> [WorldLinkID] { ids.filter { all[$0]?.side(of: node) != nil } }

    /// Closes one side, which then neither sends nor receives. Removes the link when both sides are
    /// closed.
    mutating func close(_ id: WorldLinkID, side: Int) {
        guard let link = all[id] else { return }
        link.isOpen[side] = false
        link.stalled[side] = []
        if !link.isOpen[1 - side] { all[id] = nil }
    }
}
