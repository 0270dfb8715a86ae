package import JSON

/// The addresses on which a node listens; nil for ports that it does not open.
package struct Addresses: AdminReport {
    package var players: String?
    package var gossip: String?
    package var link: String?
    package var admin: String?

    package init(
        players: String? = nil, gossip: String? = nil, link: String? = nil, admin: String? = nil
    ) {
        self.players = players
        self.gossip = gossip
        self.link = link
        self.admin = admin
    }

    package func write(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.member("players", players)
        writer.member("gossip", gossip)
        writer.member("link", link)
        writer.member("admin", admin)
        writer.endObject()
    }
}
