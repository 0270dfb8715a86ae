/// The region and the zone of a node.
///
/// Gossip and views carry both as one label in their field `zone`.
public struct NodeLocation: Equatable, Sendable {
    /// The region that holds the copies of a server's rooms.
    public enum Copies: String, Sendable, CaseIterable {
        case same
        case other

        /// Stands between region and zone in a label. Names can't contain these characters.
        fileprivate var separator: Character { self == .same ? "/" : "+" }
    }

    /// Empty if the operator configured none.
    public let region: String
    /// Empty if the operator configured none.
    public let zone: String
    public let copies: Copies

    public init(region: String, zone: String = "", copies: Copies = .same) {
        self.region = region
        self.zone = zone
        self.copies = region.isEmpty ? .same : copies
    }

    /// Reads a `label`. Any other text is the name of a zone.
    public init(label: String) {
        for copies in Copies.allCases {
            guard let index = label.firstIndex(of: copies.separator), index > label.startIndex
            else { continue }
            self.init(
                region: String(label[..<index]), zone: String(label[index...].dropFirst()),
                copies: copies)
            return
        }
        self.init(region: "", zone: label)
    }

    public var label: String { region.isEmpty ? zone : "\(region)\(copies.separator)\(zone)" }

    /// The text for operators: `eu/a`, or the only name that is set.
    public var name: String { region.isEmpty || zone.isEmpty ? region + zone : "\(region)/\(zone)" }
}
