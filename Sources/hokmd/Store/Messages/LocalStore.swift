public import ClusterModel

/// The store of a server's own process. Both run on one event loop, and their link is `LinkID.local`.
package protocol LocalStore: AnyObject {
    /// Links the store to the present instance of the server.
    func updateLocalLink()
    func receive(_ batch: FrameBatch<StoreFrame>, on link: LinkID)
}

/// The server's end of the link to a `LocalStore`. The caller must be on the event loop.
package protocol LocalServer: AnyObject, Sendable {
    var presentInstance: ServerInstance { get }

    func attach(_ store: some LocalStore)
    func storeLink(isUp: Bool)
    func receive(fromStore batch: FrameBatch<StoreFrame>)
}

extension LinkID {
    /// The link between a server and the store of its own process.
    public static let local = LinkID(0)
}
