internal import Core

/// A request to the admin service of a node, from an admin port or from another node.
///
/// A call declares its fields once. Its query, its JSON body, its message on a link and its entry in
/// the audit log all follow from them.
package protocol AdminCall: Sendable {
    associatedtype Answer: CallAnswer = CallReply

    /// The first byte of the call on a link; nil if it is never sent to another node. The numbers
    /// and the names of the fields are part of the link protocol.
    static var topic: UInt8? { get }
    static var fields: [CallField<Self>] { get }
    /// The node that answers the call.
    var target: CallTarget { get }

    /// A call whose fields have their defaults.
    init()
    /// Checks the rules that concern several fields.
    func validate() throws(AdminRefusal)

    /// What follows the topic on a link. Only a call that carries more than fields implements these.
    var payload: [UInt8] { get }
    init(payload: [UInt8]) throws
}

/// Which node answers a call.
package enum CallTarget: Sendable {
    /// The node that has received the call.
    case receiver
    /// The member of this name.
    case member(String)
    /// The store's primary. The call is repeated through a change of the view.
    case primary
    case actingScaler
    /// The acting scaler, or else the first standby that answers.
    case anyScaler
}

extension AdminCall {
    package static var topic: UInt8? { nil }
    package static var fields: [CallField<Self>] { [] }
    package var target: CallTarget { .receiver }

    package func validate() throws(AdminRefusal) {}

    package init(_ setFields: (inout Self) -> Void) {
        self.init()
        setFields(&self)
    }

    /// Reads the fields from their texts by name, and ignores other names.
    package init(texts: [String: String]) throws(AdminRefusal) {
        self.init()
        for field in Self.fields {
            if let text = texts[field.name] {
                try field.read(text, into: &self)
            } else if field.presence == .required {
                throw .invalid("needs \"\(field.name)\"")
            }
        }
        try validate()
    }

    /// The texts of the fields that have a value.
    package var texts: [String: String] {
        Self.fields.reduce(into: [:]) { $0[$1.name] = $1.text(self) }
    }

    package var payload: [UInt8] { LinkCoding.encode(texts) }

    package init(payload: [UInt8]) throws { try self.init(texts: LinkCoding.texts(in: payload)) }
}

/// A call that carries bytes in the format of another module.
package protocol BinaryCall: AdminCall {
    var bytes: [UInt8] { get set }
}

extension BinaryCall {
    package var payload: [UInt8] { LinkCoding.encode(bytes: bytes) }

    package init(payload: [UInt8]) throws {
        self.init()
        bytes = try LinkCoding.bytes(in: payload)
    }
}
