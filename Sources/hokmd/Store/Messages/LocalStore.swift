package import ClusterStore
public import Link
internal import NIOCore

/// The store of a server's own process. Both run on one event loop, and their link is `LinkID.local`.
package protocol LocalStore: AnyObject {
    /// Links the store to the present instance of the server.
    func updateLocalLink()
    func receive(_ batch: FrameBatch<StoreFrame>, on link: LinkID)
}

extension LinkID {
    /// The link between a server and the store of its own process.
    public static let local = LinkID(0)
}

/// The server's end of that link. The caller must be on the event loop.
extension RoomsService {
    package var presentInstance: ServerInstance { state.value.instance }

    package func attach(_ store: some LocalStore) { state.value.store = store }

    package func storeLink(isUp: Bool) { state.value.localStoreLink(isUp: isUp) }

    package func receive(fromStore batch: FrameBatch<StoreFrame>) {
        state.value.receiveLocally(.store(batch))
    }
}
