internal import Core
internal import Game
internal import Gossip
internal import Link
internal import Rooms
internal import Simulation

// Converts links and times between the simulator's types and the product's.

extension NodeLinks.Route {
    var isOfOwnGateway: Bool { isDialled && purpose == .gateway }
    var isOfOwnDisk: Bool { isDialled && purpose.isOfDisk }

    var serverLink: ServerLink {
        ServerLink(
            id: LinkID(UInt64(id.number)), peer: ServerInstance(id: node, instance: instance),
            purpose: purpose, direction: isDialled ? .dialled : .accepted)
    }
}

extension WorldLinkID {
    init(_ link: LinkID) { self.init(number: Int(link.rawValue)) }
}

extension Instant {
    init(milliseconds: Milliseconds) { self.init(nanoseconds: milliseconds * 1_000_000) }

    var milliseconds: Milliseconds { nanoseconds / 1_000_000 }
}
