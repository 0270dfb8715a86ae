internal import CSodium
internal import JSON

/// The secret with which an operator uses the admin port. The comparison takes constant time.
struct AdminToken: Equatable, Sendable {
    let owner: Operator
    /// Only hashes are stored. They also give both sides of the comparison the same length.
    private let hashes: [[UInt8]]

    /// A client may send the secret alone, or with the name and role of its line in the file.
    init(_ secret: String, of owner: Operator = Operator()) {
        self.owner = owner
        let prefixes = owner.name.map { ["\($0):", "\($0):\(owner.role.rawValue):"] } ?? []
        hashes = ([""] + prefixes).map { Self.hash(of: $0 + secret) }
    }

    /// The operator whose token a client has sent; nil if it is none of these.
    static func owner(of given: String, among tokens: [AdminToken]) -> Operator? {
        let given = hash(of: given)
        var owner: Operator?
        for token in tokens {
            for hash in token.hashes where sodium_memcmp(hash, given, hash.count) == 0 {
                owner = token.owner
            }
        }
        return owner
    }

    private static func hash(of token: String) -> [UInt8] {
        var hash = [UInt8](repeating: 0, count: Int(crypto_generichash_BYTES))
        let bytes = Array(token.utf8)
        crypto_generichash(&hash, hash.count, bytes, UInt64(bytes.count), nil, 0)
        return hash
    }
}

/// The human or program that sent a request to the admin port.
package struct Operator: Hashable, Sendable {
    package enum Role: String, Sendable {
        /// May read every report.
        case look
        /// May also carry out actions.
        case operate
        /// May order, read and cancel matches, remove and erase users, and have webhooks sent again.
        case site
    }

    /// The name of the operator's token; nil if the token has none, or the port requires no token.
    package var name: String?
    package var role = Role.operate

    /// The value of `operator` in the status.
    func json(hasTokens: Bool) -> JSONValue {
        [
            "name": name.map { .string($0) } ?? .null, "role": .string(role.rawValue),
            "tokens": .bool(hasTokens),
        ]
    }
}
