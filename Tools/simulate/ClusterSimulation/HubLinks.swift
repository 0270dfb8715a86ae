internal import Link

/// The identifier that the product's `LinkHub` gives a connection. The simulator has a `LinkID` of
/// its own.
typealias HubLinkID = LinkID

extension NodeLinks.Way {
    var hubLink: HubLinkID { HubLinkID(UInt64(number)) }
}
