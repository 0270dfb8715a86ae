internal import Core
internal import Game
internal import Gossip
internal import Link
internal import Rooms
internal import Simulation

// Converts links between the simulator's types and the product's.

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
