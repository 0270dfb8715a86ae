package import Core

/// One end of a link: an event loop of one instance of a node.
package struct LinkEndpoint: Equatable, Sendable {
    package let node: NodeID
    package let instance: UInt64
    package let purpose: LinkPurpose
    package let loop: UInt16

    package init(node: NodeID, instance: UInt64, purpose: LinkPurpose, loop: UInt16 = 0) {
        self.node = node
        self.instance = instance
        self.purpose = purpose
        self.loop = loop
    }

    init(_ hello: Hello) {
        self.init(
            node: hello.node, instance: hello.instance, purpose: hello.purpose, loop: hello.loop)
    }
}
