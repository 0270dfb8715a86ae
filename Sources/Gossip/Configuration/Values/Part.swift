/// The settings that one kind of node uses. The first node of that kind brings them to the cluster.
///
/// It is no enum, so that a node passes the parts of a later release on.
package struct Part: RawRepresentable, Hashable, Codable, Sendable {
    package let rawValue: String

    package init(rawValue: String) { self.rawValue = rawValue }

    package static let rooms = Part(rawValue: "rooms")
    package static let results = Part(rawValue: "results")
    package static let players = Part(rawValue: "players")
    package static let policy = Part(rawValue: "policy")
    package static let scaling = Part(rawValue: "scaling")
    package static let listener = Part(rawValue: "listener")
    package static let database = Part(rawValue: "database")
    package static let connections = Part(rawValue: "connections")
    package static let draining = Part(rawValue: "draining")

    private static let offered: [Part] = [.listener, .database, .connections, .draining]
    package static let all: [Part] = [.rooms, .results, .players, .policy, .scaling] + offered

    /// Whether a machine may have values of its own. The cluster's values are for the machines that have none.
    package var isOffered: Bool { Self.offered.contains(self) }

    /// Whether values from two machines must not be mixed when they first meet.
    var isIndivisible: Bool { isOffered || self == .policy }
}

/// Names one setting: an option, or one value of the policy.
package struct SettingKey: RawRepresentable, Hashable, Codable, CodingKeyRepresentable, Sendable {
    package let part: Part
    package let name: String

    package init(_ part: Part, _ name: String) {
        self.part = part
        self.name = name
    }

    package var rawValue: String { "\(part.rawValue)/\(name)" }

    package init?(rawValue: String) {
        guard let slash = rawValue.firstIndex(of: "/") else { return nil }
        part = Part(rawValue: String(rawValue[..<slash]))
        name = String(rawValue[slash...].dropFirst())
    }
}
