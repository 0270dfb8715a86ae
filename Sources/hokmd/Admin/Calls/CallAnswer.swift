package import JSON

/// What a call returns. A `Codable` type needs no more than to declare that it conforms.
package protocol CallAnswer: Sendable {
    init(reply: CallReply) throws
    var reply: CallReply { get }
}

extension CallAnswer where Self: Codable {
    package init(reply: CallReply) throws { try self.init(json: reply.body) }
    package var reply: CallReply { CallReply(encodedJSON) }
}

extension Array: CallAnswer where Element: CallAnswer & Codable {}

/// An encoded answer. A node passes it on unchanged, so it may be of a newer release.
package struct CallReply: CallAnswer {
    /// One JSON value, unless the call states otherwise.
    package var body: [UInt8]
    /// The node that has answered; nil for a call that only its receiver can answer.
    package var node: String?
    /// Whether the call has created what its path names.
    package var isCreated = false

    package static let empty = CallReply(json: .object([]))

    package init(_ body: [UInt8], node: String? = nil) {
        self.body = body
        self.node = node
    }

    package init(json: JSONValue) { self.init(json.bytes) }
    package init(reply: CallReply) { self = reply }
    package var reply: CallReply { self }

    /// Throws if the node's answer is not of this type.
    package func decoded<Answer: CallAnswer>() throws(AdminRefusal) -> Answer {
        do { return try Answer(reply: self) } catch {
            throw AdminRefusal(
                .unsupported, "\(node ?? "a node") sent an answer that this node can't read")
        }
    }
}

/// The answer to an action that was carried out: one line that describes what was done.
package struct ActionReport: CallAnswer, Codable, ExpressibleByStringInterpolation {
    package var done: String

    package init(_ done: String) { self.done = done }
    package init(stringLiteral done: String) { self.done = done }
}
