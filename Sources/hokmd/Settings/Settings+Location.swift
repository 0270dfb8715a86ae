import Gossip

extension Settings {
    var location: NodeLocation {
        NodeLocation(region: region?.text ?? "", zone: zone?.text ?? "", copies: regionCopies)
    }

    /// Checks the options for region and zone against each other.
    func checkLocation() throws(SettingsError) {
        guard region != nil || regionCopies == .same else {
            throw .flag("region-copies is other, but this node has no region: set region too")
        }
        guard location.label.utf8.count <= GossipLimits.zoneBytesMax else {
            throw .flag(
                "region and zone may have \(GossipLimits.zoneBytesMax - 1) characters together: "
                    + "shorten \(location.name)")
        }
    }
}

extension NodeLocation.Copies: SettingValue {}

/// The name of a region. It has the same syntax as that of a zone.
struct RegionName: SettingValue, Equatable {
    static let placeholder = "REGION"
    let text: String

    init(text: String) throws(InvalidValue) { self.text = try ZoneName(text: text).text }
}
