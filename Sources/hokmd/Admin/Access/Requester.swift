/// The sender of a request, as the audit log records it.
struct Requester: Hashable, Sendable {
    /// The client's IP address.
    var address: String
    /// The name of the client's token.
    var name: String?
    /// The name that the client gave itself. It counts only if the token has none.
    var claimed: String?

    var fields: [(key: String, value: String)] {
        if let name { return [("from", address), ("by", name)] }
        if let claimed { return [("from", address), ("claimed", claimed)] }
        return [("from", address)]
    }
}
